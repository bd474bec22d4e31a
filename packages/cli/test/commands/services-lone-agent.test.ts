/** `serf services -strict` on an agent that knows no other member. */
import { freePort, until } from "@x/test-support";
import { afterEach, expect, it } from "vitest";
import type { AgentConfig } from "../../../agent/src/config/agent-config.ts";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { runCli } from "../../src/main.ts";
import { FakeTerminal } from "../support/fake-terminal.ts";

const agents = new RunningAgents();
afterEach(() => agents.close());

async function startWebServer(config: Partial<AgentConfig> = {}) {
  const rpcAddress = `127.0.0.1:${await freePort()}`;
  const { agent } = await agents.start("web-1", { rpcAddress, tags: { role: "web" }, ...config });
  await agent.startRpc("");
  return (...words: string[]) => {
    const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: rpcAddress } });
    return { terminal, exitCode: runCli(words, terminal) };
  };
}

it("services -strict fails until an agent with seeds has reached another member", async () => {
  const seedPort = await freePort();
  const serf = await startWebServer({ retryJoin: [`127.0.0.1:${seedPort}`] });

  const { exitCode, terminal } = serf("services", "web", "-strict");

  expect([await exitCode, terminal.stdout, terminal.stderr]).toEqual([
    1,
    expect.stringMatching(/^web-1 .*passing/),
    expect.stringContaining("Error: the agent has reached no other member"),
  ]);
  await agents.start("seed", {}, seedPort);
  await until("it passes", async () => (await serf("services", "web", "-strict").exitCode) === 0);
});

it("services -strict passes on a single agent without seeds", async () => {
  const serf = await startWebServer();

  expect(await serf("services", "web", "-strict").exitCode).toBe(0);
});
