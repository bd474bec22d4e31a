/** Restarts the agent while `serf drain` waits. */
import { freePort, until } from "@x/test-support";
import { it } from "vitest";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { runCli } from "../../src/main.ts";
import { FakeTerminal } from "../support/fake-terminal.ts";

it.concurrent.for([
  { flag: "-strict", token: "first", warning: /^$/ },
  { flag: "-confirm-node=a", token: "first", warning: /^$/ },
  { flag: "-strict=false", token: "second", warning: /^Warning: .*agent rejects this client/ },
])("$flag succeeds after a restart with the $token token", async (row, context) => {
  const agents = new RunningAgents();
  context.onTestFinished(() => agents.close());
  const rpcAddress = `127.0.0.1:${await freePort()}`;
  const start = async (token: string): Promise<void> => {
    const tags = { "serf.drain": "maintenance" };
    await (await agents.start("a", { rpcAddress, tags })).agent.startRpc(token);
  };
  await start("first");
  const environment = { SERF_RPC_ADDR: rpcAddress, SERF_RPC_AUTH: "first" };
  const terminal = new FakeTerminal({ environment });
  const exitCode = runCli(["drain", row.flag, "-wait=10s"], terminal);
  await until("it waits", () => terminal.stdout.includes("Waiting"));
  terminal.stderr = "";

  await agents.close();
  await start(row.token);

  context.expect(await exitCode, terminal.stdout).toBe(0);
  context.expect(terminal.stderr).toMatch(row.warning);
});
