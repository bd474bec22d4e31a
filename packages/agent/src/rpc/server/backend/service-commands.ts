/** The RPC commands for the agent's own instances. The reference does not have them. */
import { JsonError, readJson } from "@x/serf/node/internal";
import type { CheckState } from "@x/serf/services";
import {
  deregisterCheck,
  type ServiceCalls,
  ServiceError,
  type ServiceInput,
} from "@x/services/internal";
import {
  type Request,
  type ResponseBody,
  type ServiceCommand,
  UNSUPPORTED_COMMAND,
} from "../../codec/command.ts";

type ServiceRequest = Extract<Request, { readonly command: ServiceCommand }>;

/** A refusal is in the body, since the header of a response has no place for its code. */
export async function runServiceCommand(
  services: ServiceCalls | undefined,
  request: ServiceRequest,
): Promise<ResponseBody<ServiceCommand>> {
  if (services === undefined) throw new Error(UNSUPPORTED_COMMAND);
  try {
    return { Json: JSON.stringify((await call(services, request)) ?? {}), Code: "", Message: "" };
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return { Json: "", Code: error.code, Message: error.message };
  }
}

/** The agent checks every value, so they are passed on as they have come. */
function call(services: ServiceCalls, { command, body }: ServiceRequest): Promise<unknown> {
  switch (command) {
    case "register":
      return services.register(entriesOf(body.Json), {
        replacesChecks: body.ReplaceChecks,
        isLimited: body.Limited,
      });
    case "deregister":
      return warned((options) => services.deregister(body.ID, options));
    case "deregister-check":
      return warned((options) => deregisterCheck(services, body.ID, options));
    case "heartbeat": {
      const heartbeat = {
        id: body.ID || undefined,
        check: body.Check || undefined,
        state: (body.State as CheckState | "") || undefined,
        output: body.Output,
      };
      return warned((options) => services.heartbeat(heartbeat, options));
    }
    case "drain":
      return services.drain({
        service: body.Service || undefined,
        id: body.ID || undefined,
        reason: body.Reason,
        forMs: body.For === 0n ? undefined : Number(body.For) / 1e6,
        account: body.Account || undefined,
      });
    case "end-drain":
      return services.endDrain({ service: body.Service || undefined, id: body.ID || undefined });
    case "instances":
      return services.list();
  }
}

/** The result of a call that has none of its own. Earlier clients skip it. */
async function warned(
  run: (options: { readonly onWarning: (text: string) => void }) => Promise<void>,
): Promise<object> {
  const warnings: string[] = [];
  await run({ onWarning: (text) => warnings.push(text) });
  return warnings.length === 0 ? {} : { warnings };
}

function entriesOf(json: string): readonly ServiceInput[] {
  try {
    return [readJson(json)].flat() as readonly ServiceInput[];
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    throw new ServiceError("refused", `the definitions are not JSON: ${error.message}`);
  }
}
