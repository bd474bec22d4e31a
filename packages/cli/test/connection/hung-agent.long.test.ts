/** Makes the agent hang at every request that a command sends. */
import { stripVTControlCharacters } from "node:util";
import { createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { freePort, until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { runCli } from "../../src/main.ts";
import { FakeTerminal, type FakeTerminalOptions } from "../support/fake-terminal.ts";
import { StallingProxy } from "../support/stalling-proxy.ts";

const agents = new RunningAgents();
afterAll(() => agents.close());
/** A port on which a TCP check passes. */
let healthyPort = "";
beforeAll(async () => {
  healthyPort = (await startAgent()).replace(/.*:/, "");
});

/** Starts an agent, and returns its RPC address. */
async function startAgent(): Promise<string> {
  const rpcAddress = `127.0.0.1:${await freePort()}`;
  await (await agents.start("a", { rpcAddress })).agent.startRpc("");
  return rpcAddress;
}

/** Records whether the command handles Ctrl-C, which otherwise kills the process. */
class SignalTerminal extends FakeTerminal {
  handlesInterrupt = false;

  override get interrupt(): AbortSignal {
    this.handlesInterrupt = true;
    return super.interrupt;
  }

  override get quit(): AbortSignal {
    return this.interrupt;
  }
}

function serf(line: string, { address }: { address: string }, options: FakeTerminalOptions = {}) {
  const terminal = new SignalTerminal({ ...options, environment: { SERF_RPC_ADDR: address } });
  const words = line.replace("PORT", healthyPort).split(" ");
  return { terminal, exitCode: runCli(words, terminal) };
}

/** Calls `test` for each request of the command, with a proxy that stalls at that request. */
async function atEveryRequest(
  line: string,
  test: (proxy: StallingProxy, usual: Outcome, label: string) => Promise<void>,
): Promise<void> {
  const target = await startAgent();
  await using counter = await StallingProxy.start(target);
  const usual = await outcomeOf(serf(line, counter));
  expect(usual.exitCode).toBe(0);
  await Promise.all(
    Array.from({ length: counter.requestCount }, async (_, index) => {
      await using proxy = await StallingProxy.start(target, index + 1);
      await test(proxy, usual, `request ${index + 1}`);
    }),
  );
}

type Outcome = Awaited<ReturnType<typeof outcomeOf>>;

async function outcomeOf({ terminal, exitCode }: ReturnType<typeof serf>) {
  return { exitCode: await exitCode, stdout: terminal.stdout, stderr: terminal.stderr };
}

/** Resolves to whether the agent stalled before the command ended. Requests can be batched. */
function stalls(proxy: StallingProxy, exitCode: Promise<number>): Promise<boolean> {
  return Promise.race([proxy.stalled.then(() => true), exitCode.then(() => false)]);
}

describe.concurrent("wherever the agent stalls", () => {
  it.for([
    "query -timeout=3s uptime",
    "drain -wait=10ms",
    "drain -strict -wait=10ms",
    "drain -confirm-node=a -wait=10ms",
    "drain -off",
    "drain -off -keep-other",
    "reachability",
    "register -wait=3s -service=web:PORT",
    "services",
    "top",
    "versions",
  ])("serf %s outlasts 5 s, and reports a hang", async (line, { expect }) => {
    const outlasts = atEveryRequest(line, async (proxy, usual, label) => {
      const command = serf(line, proxy);
      if (await stalls(proxy, command.exitCode)) await delay(5_000);
      proxy.resume();

      expect(await outcomeOf(command), label).toEqual(usual);
    });
    let reportCount = 0;
    const reports = atEveryRequest(line, async (proxy, usual, label) => {
      const outcome = await outcomeOf(serf(line, proxy));

      // The stall may begin with a background poll, after the last response that matters.
      if (isDeepStrictEqual(outcome, usual)) return;
      const onlyWarns = outcome.exitCode === 0 && line === "drain -wait=10ms";
      expect(outcome.exitCode, label).toBe(onlyWarns ? 0 : 1);
      expect(outcome.stdout + outcome.stderr, label).toMatch(/not responded|i\/o timeout/);
      reportCount += 1;
    });
    await Promise.all([outlasts, reports]);
    expect(reportCount).toBeGreaterThan(1);
  });
});

describe("Ctrl-C", () => {
  const REQUEST_COUNT = 14;
  const hasPrinted = ({ stdout }: FakeTerminal): boolean => /to exit|\[INFO\]/.test(stdout);

  it.each(["doctor", "members -watch", "monitor", "query uptime", "reachability", "top"])(
    "ends serf %s wherever the agent hangs",
    async (line) => {
      const target = await startAgent();
      let pressCount = 0;
      await Promise.all(
        Array.from({ length: REQUEST_COUNT }, async (_, index) => {
          await using proxy = await StallingProxy.start(target, index + 1);
          const { terminal, exitCode } = serf(line, proxy, { isInteractive: true });
          let hasEnded = false;
          void exitCode.then(() => (hasEnded = true));
          // A command that follows a stream sends no more requests once it has printed.
          await until(
            "the command waits",
            () => proxy.isStalled || hasPrinted(terminal) || hasEnded,
          );
          if (!terminal.handlesInterrupt) return;

          terminal.pressInterrupt();
          pressCount += 1;

          // This is less than the timeouts that would end the command anyway.
          await until(`the command ends at request ${index + 1}`, () => hasEnded, 8_000);
        }),
      );
      expect(pressCount).toBeGreaterThan(1);
    },
  );
});

describe.concurrent("a stall that ends within the command's own time", () => {
  it.for(["-strict", "-confirm-node=a"])(
    "does not fail a drain with %s",
    async (flag, { expect }) => {
      await using proxy = await StallingProxy.start(await startAgent());
      const { terminal, exitCode } = serf(`drain ${flag} -wait=18s`, proxy);
      await until("the command waits", () => terminal.stdout.includes("Waiting"));

      proxy.stall();
      await delay(13_000);
      proxy.resume();

      expect(await exitCode, terminal.stdout).toBe(0);
    },
  );

  it("does not fail a registration with -wait", async ({ expect }) => {
    await using proxy = await StallingProxy.start(await startAgent());
    const port = await freePort();
    const { terminal, exitCode } = serf(`register -wait=60s -service=web:${port}`, proxy);
    await until("the command waits", () => terminal.stdout.includes("Registered"));

    proxy.stall();
    await delay(13_000);
    await using _ = createServer((socket) => socket.destroy()).listen(port, "127.0.0.1");
    proxy.resume();

    expect(await exitCode, terminal.stdout).toBe(0);
  });
});

it.concurrent("serf drain -confirm-node fails if the agent hangs during the wait", async ({
  expect,
}) => {
  await using proxy = await StallingProxy.start(await startAgent());
  const { terminal, exitCode } = serf("drain -confirm-node=a -wait=3s", proxy);
  await until("the command waits", () => terminal.stdout.includes("Waiting"));

  proxy.stall();

  expect(await exitCode).toBe(1);
  expect(terminal.stdout).toMatch(/cannot verify the drain: .*not responded.*\nAny drain stays/);
});

it.concurrent("serf top outlasts a long stall at any request of its first view", ({ expect }) =>
  atEveryRequest("top", async (proxy, _, label) => {
    const { terminal, exitCode } = serf("top", proxy, { isInteractive: true });
    await until("it stalls or draws", () => proxy.isStalled || terminal.stdout.includes("healthy"));
    // A hang before the handshake fails every command.
    if (!terminal.handlesInterrupt) return;
    await delay(11_000);
    terminal.stdout = "";
    proxy.resume();

    await until(`the view is live after ${label}`, () => /healthy|Error/.test(terminal.stdout));
    terminal.pressInterrupt();
    expect(await exitCode, `${terminal.stdout}`).toBe(0);
  }));

describe.concurrent("a live view", () => {
  it.for([
    ["top", "Agent    a, healthy"],
    ["members -watch", "1 of 1 alive"],
  ] as const)(
    "of serf %s is marked while the agent hangs, and recovers",
    async ([line, live], { expect }) => {
      await using proxy = await StallingProxy.start(await startAgent());
      const { terminal, exitCode } = serf(line, proxy, { isInteractive: true });
      const screen = (): string => terminal.stdout.split("\u001b[J").at(-1) ?? "";
      const showsLive = (): boolean =>
        stripVTControlCharacters(screen()).includes(live) && screen().includes("\u001b[32m");
      await until("the view is live", showsLive);

      proxy.stall();
      await until("the view is marked", () => screen().includes("outdated"));

      expect(screen().split("\n")[0]).toMatch(/The agent has not responded since \d\d:\d\d:\d\d/);
      expect(screen()).toMatch(/a +127\.0\.0\.1:\d+ +alive/);
      expect(screen()).not.toContain("healthy");
      expect(screen()).not.toContain("\u001b[32m");

      proxy.resume();
      await until("the view is live again", () => showsLive() && !screen().includes("outdated"));
      terminal.pressInterrupt();
      expect(await exitCode).toBe(0);
    },
  );
});
