/** Connection setup shared by the gateway commands: `serf ui`, `serf dns` and `serf render`. */
import { type FlagSpec, valueFlag } from "@x/agent/flags";
import type { RemoteAgent } from "@x/gateway";
import { agentAddress, errorText, failRequest } from "./agent-connection.ts";
import type { Invocation } from "./command.ts";
import { writeLog } from "./terminal.ts";

/** The `-consul-datacenter` flag, for commands that serve Consul clients. */
export const datacenterFlag: FlagSpec = valueFlag(
  "text",
  "consul-datacenter",
  "name",
  "Datacenter name to report to Consul clients.",
  { shownDefault: "dc1" },
);

/** The agent connection that `withGatewayAgent` passes to a command. */
export interface GatewaySession {
  /** The agent client, which reconnects automatically. */
  readonly agent: RemoteAgent;
  /** The address of the agent's RPC server. */
  readonly address: string;
  readonly authKey: string;
  /** Logs a non-fatal error. */
  readonly onFault: (text: string) => void;
}

/**
 * Opens a reconnecting client, runs `body`, and closes the client. The agent does not have to be
 * running yet.
 *
 * @returns the exit code from `body`, or 1 if `body` throws or the agent rejects the token.
 */
export async function withGatewayAgent(
  invocation: Invocation,
  body: (session: GatewaySession) => Promise<number>,
): Promise<number> {
  const { terminal } = invocation;
  // Load the gateway lazily, because most commands do not need it.
  const gateway = await import("@x/gateway");
  let agent: RemoteAgent | undefined;
  try {
    const { address, authKey } = await agentAddress(invocation);
    agent = await gateway.RemoteAgent.open({
      address,
      authKey,
      onChange: (text) => writeLog(terminal, "INFO", text),
      onWarning: (text) => writeLog(terminal, "WARN", text),
    });
    return await body({
      agent,
      address,
      authKey,
      onFault: (text) => writeLog(terminal, "ERR", text),
    });
  } catch (error) {
    return failRequest(invocation, `Error: ${errorText(error)}`);
  } finally {
    await agent?.close();
  }
}

/** Resolves when `signal` aborts, typically because the user pressed Ctrl-C. */
export function untilInterrupt(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
