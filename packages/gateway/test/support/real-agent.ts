import type { AgentConfig } from "@x/agent";
import { onTestFinished } from "vitest";
import { startAgent } from "../../../agent/test/support/running-agents.ts";
import { LocalAgent, RemoteAgent } from "../../src/index.ts";

/** Where a gateway runs: inside the agent, or beside it with an RPC connection. */
export const places = ["agent", "sidecar"] as const;
export type Place = (typeof places)[number];

/** Starts the agent `own` for the current test, with the adapter through which a gateway uses it. */
export async function realAgent(place: Place = "agent", config: Partial<AgentConfig> = {}) {
  const running = await startAgent("own", config);
  const adapter =
    place === "agent"
      ? new LocalAgent(running.parts)
      : await RemoteAgent.open({ address: running.rpcAddress, authKey: "" });
  onTestFinished(() => adapter.close());
  return { ...running, adapter };
}
