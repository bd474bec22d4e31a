/**
 * Tests with real agents that every healthy member receives each user event exactly once.
 * `packages/serf/test/simulation` tests this guarantee in simulation.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { BenchCluster } from "../src/bench-cluster.ts";
import { streamEvents } from "../src/measure/event-delivery.ts";

const directory = mkdtempSync(join(tmpdir(), "event-promise-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const reference = referenceProgram();
const quietMs = 30_000;

async function start(
  memberCount: number,
  config: object = {},
  mixedWith?: Program,
): Promise<BenchCluster> {
  const file = join(mkdtempSync(join(directory, "cluster-")), "agent.json");
  writeFileSync(file, JSON.stringify({ log_level: "WARN", ...config }));
  const flags = [`-config-file=${file}`];
  const cluster = await BenchCluster.start({
    program: ourProgram(),
    memberCount,
    flags,
    ...(mixedWith && { mixedWith }),
  });
  onTestFinished(() => cluster.close());
  return cluster;
}

const numbersUpTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

describe("exactly-once event delivery to the healthy agents in a cluster of four", () => {
  it.each([
    { perSecond: 100, victim: 1 },
    { perSecond: 200, victim: 2 },
    { perSecond: 1_000, victim: 1 },
    { perSecond: 1_000, victim: 2 },
    { perSecond: 1_000, victim: 3 },
  ])("holds at $perSecond events/s when m$victim crashes", async ({ perSecond, victim }) => {
    const cluster = await start(4);
    const count = 4 * perSecond;
    const fault = (): void => cluster.memberAt(victim).agent.signal("SIGKILL");

    const outcome = await streamEvents(cluster, { perSecond, count, victim, fault, quietMs });

    expect(outcome.reachedAllCount).toBe(count);
    expect(outcome.received.map(({ length }) => length)).toEqual([count, count, count]);
  });

  it.each([1, 2])(
    "holds for all agents at 1,000 events/s when m%i pauses for 2 s",
    async (index) => {
      const cluster = await start(4);
      const { agent } = cluster.memberAt(index);
      const fault = (): void => {
        agent.signal("SIGSTOP");
        setTimeout(() => agent.signal("SIGCONT"), 2_000);
      };

      const outcome = await streamEvents(cluster, {
        perSecond: 1_000,
        count: 4_000,
        fault,
        quietMs,
      });

      expect(outcome.reachedAllCount).toBe(4_000);
      expect(outcome.received.map(({ length }) => length)).toEqual(Array(4).fill(4_000));
    },
  );
});

it("delivers six consecutive events in order", async () => {
  const cluster = await start(4);

  const { received } = await streamEvents(cluster, { perSecond: 1e6, count: 6, quietMs });

  expect(received).toEqual(Array(4).fill(numbersUpTo(6)));
});

it("applies backpressure to 5 kB events sent at 1,000/s, and loses none", async () => {
  const cluster = await start(2, { user_event_size_limit: 9_216 });
  const stream = { perSecond: 1_000, count: 1_500, payloadBytes: 5_000, quietMs };

  const { reachedAllCount, sendingMs } = await streamEvents(cluster, stream);

  expect(reachedAllCount).toBe(1_500);
  expect(sendingMs).toBeGreaterThan(3_000);
});

it("with disable_eager_gossip an event waits for the next round", async () => {
  const timeToAll = async (config: object): Promise<number> => {
    const cluster = await start(2, config);
    let arrived = (): void => {};
    await cluster.watchEvents("user", (index) => index === 1 && arrived());
    const times: number[] = [];
    for (const name of numbersUpTo(9).map(String)) {
      const startMs = performance.now();
      const arrival = new Promise<void>((resolve) => (arrived = resolve));
      await Promise.all([
        arrival,
        cluster.first.client.userEvent(name, undefined, { coalesce: false }),
      ]);
      times.push(performance.now() - startMs);
    }
    return times.toSorted((a, b) => a - b)[4] ?? Number.NaN;
  };

  const standardMs = await timeToAll({ disable_eager_gossip: true });

  // Gossip rounds are 200 ms apart, whereas eager gossip takes a few milliseconds.
  expect(standardMs).toBeGreaterThan(25);
  expect(await timeToAll({})).toBeLessThan(standardMs);
});

it.skipIf(reference === undefined)(
  "HashiCorp Serf agents receive our events and log no unknown messages",
  async () => {
    const cluster = await start(4, {}, reference);
    const lines: string[] = [];
    await cluster.watchLog((_index, line) => lines.push(line));

    const { reachedAllCount } = await streamEvents(cluster, {
      perSecond: 100,
      count: 400,
      quietMs: 70_000,
    });

    expect(reachedAllCount).toBe(400);
    expect(lines.filter((line) => /unknown|\[ERR/i.test(line))).toEqual([]);
  },
);
