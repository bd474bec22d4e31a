/**
 * Tests queries for a member in a worker thread. These tests need a build, because worker threads
 * run the built code.
 */
import { expect, it, vi } from "vitest";
import { startSerf } from "@x/serf/node";
import { startSerfThread } from "@x/serf/thread";
import { defineQuery } from "@x/serf/typed";

const bind = "127.0.0.1:0";

it("a member in a worker thread waits until it is ready, and sends and receives direct queries", async () => {
  const echo = defineQuery<string, string>("echo");
  await using mainThread = await startSerf({ name: "plain", bind });
  let resolveSeeds = (_addresses: string[]): void => {};
  const addresses = new Promise<string[]>((resolve) => (resolveSeeds = resolve));
  await using serf = await startSerfThread({ name: "thread", bind, retryJoin: () => addresses });
  for (const each of [mainThread, serf]) void echo.answer(each, (text) => text);
  const early = echo.ask(serf, "early", { timeoutMs: 30_000 });
  expect([serf.isReady, serf.member("plain"), early.expected]).toEqual([false, undefined, []]);

  resolveSeeds([`127.0.0.1:${mainThread.localMember.endpoint.port}`]);
  await serf.ready;

  expect([serf.isReady, serf.member("plain")?.status]).toEqual([true, "alive"]);
  await expect
    .poll(() => [early.expected.length, early.missing()], { timeout: 30_000 })
    .toEqual([2, []]);
  expect(await echo.askMember(serf, "plain", "x".repeat(65_536))).toHaveLength(65_536);
  expect(await echo.askMember(mainThread, "thread", "x".repeat(65_536))).toHaveLength(65_536);
});

it("a blocked parent thread does not receive queries that expired in the meantime", async () => {
  const names: string[] = [];
  await using serf = await startSerfThread({
    name: "thread",
    bind,
    onEvent: (event) =>
      void (event.kind === "query" && names.push(JSON.parse(JSON.stringify(event)).name)),
  });

  // The parent thread needs the offset between its clock and the worker's clock to detect expired
  // queries. Send a few warm-up queries, each of which improves its estimate of that offset.
  for (let count = 1; count <= 5; count += 1) {
    serf.query("prompt", "", { timeoutMs: 30_000 });
    await expect.poll(() => names.length, { timeout: 30_000, interval: 5 }).toBe(count);
  }
  names.length = 0;

  serf.query("expired", "", { timeoutMs: 20 });
  serf.query("patient", "", { timeoutMs: 30_000 });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);

  await expect.poll(() => names, { timeout: 30_000 }).toEqual(["patient"]);
});

it("a preload in NODE_OPTIONS does not run in the thread", async () => {
  vi.stubEnv("NODE_OPTIONS", "--require ./a-preload-that-would-fail.cjs");
  try {
    await using serf = await startSerfThread({ name: "thread", bind });

    expect(serf.state).toBe("alive");
  } finally {
    vi.unstubAllEnvs();
  }
});
