/** The RPC commands for operators that the reference does not have. */
import type { ReloadOutcome } from "../../../config/running-config.ts";
import type { ShownConfig } from "../../../config/shown-config.ts";
import type { Diagnosis } from "../../../doctor/rules/finding.ts";
import { type Request, type ResponseBody, UNSUPPORTED_COMMAND } from "../../codec/command.ts";

/** What an agent does for these commands. */
export interface OperatorCommands {
  /** Resolves also if the configuration has faults. */
  reload(): Promise<ReloadOutcome>;
  config(): ShownConfig;
  /** @param rpcAddress - where the client has reached the agent, for the commands in remedies. */
  diagnose(rpcAddress?: string): Promise<Diagnosis>;
}

type OperatorCommand = "config" | "doctor" | "reload";

/** @throws with the text for the client. */
export async function runOperatorCommand(
  commands: OperatorCommands | undefined,
  request: Extract<Request, { readonly command: OperatorCommand }>,
): Promise<ResponseBody<OperatorCommand>> {
  if (commands === undefined) throw new Error(UNSUPPORTED_COMMAND);
  switch (request.command) {
    case "config":
      return { Json: JSON.stringify(commands.config()) };
    case "doctor":
      return { Json: JSON.stringify(await commands.diagnose(request.body.RpcAddr || undefined)) };
    case "reload":
      return { Json: JSON.stringify(await commands.reload()) };
  }
}
