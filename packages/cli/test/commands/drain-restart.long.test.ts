/** Restarts the agent while `serf drain` waits. */
import { setTimeout as delay } from "node:timers/promises";
import { freePort, until } from "@x/test-support";
import { it, type TestContext } from "vitest";
import type { Agent } from "../../../agent/src/agent.ts";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { runCli } from "../../src/main.ts";
import { FakeTerminal } from "../support/fake-terminal.ts";

interface Restart {
  readonly token?: string;
  readonly keepsDrain?: boolean;
  readonly downtimeMs?: number;
}

/** Returns the exit code, and what the command printed after its wait began. */
async function drainAcross(context: TestContext, flags: readonly string[], restart: Restart) {
  const { token = "first", keepsDrain = true, downtimeMs = 0 } = restart;
  const agents = new RunningAgents();
  context.onTestFinished(() => agents.close());
  const rpcAddress = `127.0.0.1:${await freePort()}`;
  await (await agents.start("a", { rpcAddress })).agent.startRpc("first");
  const environment = { SERF_RPC_ADDR: rpcAddress, SERF_RPC_AUTH: "first" };
  const terminal = new FakeTerminal({ environment });
  const exitCode = runCli(["drain", ...flags, "-wait=15s"], terminal);
  await until("it waits", () => terminal.stdout.includes("Waiting"));
  terminal.stdout = terminal.stderr = "";

  await agents.close();
  await delay(downtimeMs);
  const tags = keepsDrain ? { "serf.drain": "maintenance" } : {};
  await (await agents.start("a", { rpcAddress, tags })).agent.startRpc(token);

  return { exitCode: await exitCode, output: terminal.stdout + terminal.stderr };
}

it.concurrent.for(["-reason=plain", "-strict", "-confirm-node=a"])(
  "%s succeeds without a warning if the drain survives the restart",
  async (flag, context) => {
    const outcome = await drainAcross(context, [flag], {});

    context.expect(outcome).toEqual({ exitCode: 0, output: "" });
  },
);

it.concurrent("a plain drain fails if the restart loses it", async (context) => {
  const outcome = await drainAcross(context, [], { keepsDrain: false });

  context.expect(outcome.exitCode, outcome.output).toBe(1);
});

it.concurrent.for(["-reason=plain", "-strict", "-confirm-node=a"])(
  "%s fails if the agent returns without the drain just before the wait ends",
  async (flag, context) => {
    // The command's catalogue is then still in its backoff.
    const outcome = await drainAcross(context, [flag], { keepsDrain: false, downtimeMs: 12_500 });

    context.expect(outcome.exitCode).toBe(1);
  },
);

it.concurrent.for([
  { flag: "-service=web", drain: { service: "web" }, exitCode: 0 },
  { flag: "-id=blue", drain: { id: "blue" }, exitCode: 0 },
  { flag: "-id=blue", drain: {}, exitCode: 0 },
  { flag: "-service=web", drain: undefined, exitCode: 1 },
  { flag: "-id=blue", drain: undefined, exitCode: 1 },
  { flag: "-id=blue", drain: { id: "green" }, exitCode: 1 },
])(
  "$flag exits with $exitCode if the agent returns with the drain $drain",
  async ({ flag, drain, exitCode }, context) => {
    const agents = new RunningAgents();
    context.onTestFinished(() => agents.close());
    const rpcAddress = `127.0.0.1:${await freePort()}`;
    const web = (id: string) => ({ name: "web", id, port: 80 });
    const peer = await agents.start("b");
    await peer.agent.services.register([web("web")]);
    const config = { rpcAddress, startJoin: [peer.address] };
    const { agent, port } = await agents.start("a", config);
    await agent.services.register([web("blue")]);
    await agent.startRpc("");
    const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: rpcAddress } });
    const running = runCli(["drain", flag, "-confirm-node=b", "-wait=10s"], terminal);
    await until("it waits", () => terminal.stdout.includes("Waiting"));

    await agent.close();
    const { agent: restarted } = await agents.start("a", config, port);
    // The application has yet to register again, unless the agent has kept its drained instance.
    if (drain !== undefined) {
      await restarted.services.register([web(drain.id ?? "green")]);
      await restarted.services.drain(drain);
    }
    await restarted.startRpc("");

    context.expect(await running, terminal.stdout + terminal.stderr).toBe(exitCode);
  },
);

it.concurrent.for<[number, string, string[], (agent: Agent) => Promise<unknown>]>([
  [1, "another command ends it", [], (agent) => agent.services.endDrain({})],
  [1, "it is ended before its -for", ["-for=10s"], (agent) => agent.services.endDrain({})],
  [0, "the agent leaves", [], (agent) => agent.leave().then(() => agent.close())],
])("a plain drain exits with %i if %s", async ([exitCode, , flags, interrupt], context) => {
  const agents = new RunningAgents();
  context.onTestFinished(() => agents.close());
  const rpcAddress = `127.0.0.1:${await freePort()}`;
  const { agent } = await agents.start("a", { rpcAddress });
  await agent.startRpc("");
  const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: rpcAddress } });
  const running = runCli(["drain", ...flags, "-wait=10s"], terminal);
  await until("it waits", () => terminal.stdout.includes("Waiting"));

  await interrupt(agent);

  context.expect(await running, terminal.stdout + terminal.stderr).toBe(exitCode);
});

it.concurrent.for([
  { flag: "-reason=plain", exitCode: 0 },
  { flag: "-strict", exitCode: 1 },
])(
  "$flag reports that the last other instance has gone during the wait",
  async ({ flag, exitCode }, context) => {
    const agents = new RunningAgents();
    context.onTestFinished(() => agents.close());
    const rpcAddress = `127.0.0.1:${await freePort()}`;
    const { agent } = await agents.start("a", { rpcAddress });
    await agent.services.register(["blue", "green"].map((id) => ({ name: "web", id, port: 80 })));
    await agent.startRpc("");
    const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: rpcAddress } });
    const running = runCli(["drain", "-id=blue", flag, "-wait=10s"], terminal);
    await until("it waits", () => terminal.stdout.includes("Waiting"));
    terminal.stderr = "";

    await agent.services.drain({ id: "green" });

    context.expect(await running).toBe(exitCode);
    context.expect(terminal.stderr).toBe("Warning: the service web has no usable instance left.\n");
  },
);

it.concurrent.for(["-strict", "-confirm-node=a"])(
  "%s fails if the agent returns just before the wait ends, with no usable instance left",
  async (flag, context) => {
    const agents = new RunningAgents();
    context.onTestFinished(() => agents.close());
    const rpcAddress = `127.0.0.1:${await freePort()}`;
    const start = async (ids: readonly string[]) => {
      const { agent } = await agents.start("a", { rpcAddress });
      await agent.services.register(ids.map((id) => ({ name: "web", id, port: 80 })));
      await agent.services.drain({ id: "blue" });
      await agent.startRpc("");
    };
    await start(["blue", "green"]);
    const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: rpcAddress } });
    const running = runCli(["drain", "-id=blue", flag, "-wait=15s"], terminal);
    await until("it waits", () => terminal.stdout.includes("Waiting"));

    await agents.close();
    // The command's catalogue is then still in its backoff.
    await delay(12_500);
    await start(["blue"]);

    context.expect(await running).toBe(1);
    context.expect(terminal.stdout + terminal.stderr).toContain("web has no usable instance left");
  },
);

it.concurrent("a plain drain warns if the agent rejects its token", async (context) => {
  const { exitCode, output } = await drainAcross(context, [], { token: "second" });

  context.expect(output).toMatch(/^Warning: .*agent rejects this client/);
  context.expect(exitCode).toBe(0);
});

it.concurrent("a confirmed drain fails if the agent returns without its peers", async (context) => {
  const agents = new RunningAgents();
  context.onTestFinished(() => agents.close());
  const rpcAddress = `127.0.0.1:${await freePort()}`;
  const peer = await agents.start("b");
  await peer.agent.services.register([{ name: "web", port: 80 }]);
  const start = async (joining: { startJoin: string[] } | { retryJoin: string[] }) => {
    const { agent } = await agents.start("a", { rpcAddress, ...joining });
    await agent.services.register([{ name: "web", port: 80 }]);
    await agent.services.drain({});
    await agent.startRpc("");
  };
  await start({ startJoin: [peer.address] });
  const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: rpcAddress } });
  const running = runCli(["drain", "-confirm-node=b", "-wait=15s"], terminal);
  await until("it waits", () => terminal.stdout.includes("Waiting"));

  await agents.close();
  await start({ retryJoin: [peer.address] });

  context.expect(await running).toBe(1);
  context.expect(terminal.stdout + terminal.stderr).toContain("Error: cannot verify the drain: ");
});
