/** The common part of the commands that run a gateway for an agent. */
import { type FlagSpec, valueFlag } from "@x/agent/flags";
import type { RemoteAgent } from "@x/gateway";
import { agentAddress, errorText, failRequest } from "./agent-connection.ts";
import type { Invocation } from "./command.ts";
import { writeLog } from "./terminal.ts";

/** For the commands that name a datacenter as Consul does. */
export const datacenterFlag: FlagSpec = valueFlag(
  "text",
  "consul-datacenter",
  "name",
  "Datacenter name to report to Consul clients.",
  { shownDefault: "dc1" },
);

/** What `withGatewayAgent` passes to a command. */
export interface GatewaySession {
  /** Reconnects automatically. */
  readonly agent: RemoteAgent;
  /** The address of the agent's RPC server. */
  readonly address: string;
  readonly authKey: string;
  /** Prints an error that does not end the command. */
  readonly onFault: (text: string) => void;
}

/**
 * Connects to the agent, which may also start later, runs the body, and closes everything.
 *
 * @returns the result of the body, or 1 if it failed or the agent refuses the token.
 */
export async function withGatewayAgent(
  invocation: Invocation,
  body: (session: GatewaySession) => Promise<number>,
): Promise<number> {
  const { terminal } = invocation;
  // Loaded only here, since the other commands do not need it.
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

/** Resolves when the user presses Ctrl-C. */
export function untilInterrupt(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
