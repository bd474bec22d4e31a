import { describe, expect, it } from "vitest";
import { simulateCluster, type WatchedCluster } from "../support/simulate-cluster.ts";

const MEMBER_COUNT = 16;
const EVENT_COUNT = 10;
/** Interval between events, long enough for all retransmissions of an event to finish. */
const GAP_MS = 2_000;
const advertiseEndpoint = { address: "10.0.0.1", port: 7_946 };

interface Setup {
  readonly seed: number;
  readonly lossRatio: number;
  /** Whether the member with this index uses eager gossip with duplicate suppression. */
  readonly isEager: (member: number) => boolean;
}

interface Measurement {
  /** Datagrams sent per member and per event, excluding idle traffic. */
  readonly datagrams: number;
  /** Number of expected deliveries that had not happened after two seconds. */
  readonly missing: number;
}

function formed({ seed, isEager, lossRatio }: Setup): WatchedCluster {
  const cluster = simulateCluster({
    seed,
    memberCount: MEMBER_COUNT,
    network: { latency: { kind: "uniform", minMs: 0.2, maxMs: 2 } },
    // `advertiseEndpoint` is only a placeholder. `Cluster` replaces it with each member's endpoint.
    optionsOf: (name) => ({
      swim: { advertiseEndpoint, eagerGossip: isEager(Number(name.slice(1))) },
    }),
  }).form();
  // Wait until the joins are no longer being gossiped.
  cluster.runFor(10_000);
  for (const from of cluster.names) {
    const to = cluster.names.filter((name) => name !== from);
    if (lossRatio > 0) cluster.impair({ from: [from], to, lossRatio });
  }
  return cluster;
}

function measure(setup: Setup): Measurement {
  const cluster = formed(setup);
  const sent = (): number => cluster.simulation.traffic().datagramsSent;
  const idleFrom = sent();
  cluster.runFor(EVENT_COUNT * GAP_MS);
  const idle = sent() - idleFrom;
  const talkFrom = sent();
  let missing = 0;
  for (let index = 0; index < EVENT_COUNT; index += 1) {
    cluster.call(cluster.names[(index * 7) % MEMBER_COUNT] ?? "m0", (core, nowMs) =>
      core.userEvent(`event-${index}`, new Uint8Array(32), { coalesce: false }, nowMs),
    );
    cluster.runFor(GAP_MS);
    for (const name of cluster.names) {
      if (!cluster.userEvents(name).includes(`event-${index}`)) missing += 1;
    }
  }
  return { datagrams: (sent() - talkFrom - idle) / MEMBER_COUNT / EVENT_COUNT, missing };
}

function measureSeeds(setup: Omit<Setup, "seed">): Measurement {
  const runs = [1, 2, 3].map((seed) => measure({ ...setup, seed }));
  return {
    datagrams: runs.reduce((sum, { datagrams }) => sum + datagrams, 0) / runs.length,
    missing: runs.reduce((sum, run) => sum + run.missing, 0),
  };
}

const all = (): boolean => true;
const none = (): boolean => false;
const everyOther = (member: number): boolean => member % 2 === 0;

describe("eager gossip with duplicate suppression", () => {
  it("reaches every member with a quarter fewer datagrams than standard gossip", () => {
    const random = measureSeeds({ isEager: none, lossRatio: 0 });
    const eager = measureSeeds({ isEager: all, lossRatio: 0 });

    expect(eager.datagrams).toBeLessThan(0.75 * random.datagrams);
    expect(eager.missing + random.missing).toBe(0);
  });

  it.each([
    ["all members", all],
    ["every other member", everyOther],
  ])("reaches as many members as standard gossip with 10% loss: %s", (_who, isEager) => {
    const random = measureSeeds({ isEager: none, lossRatio: 0.1 });
    const eager = measureSeeds({ isEager, lossRatio: 0.1 });

    // Of the 480 deliveries (3 seeds, 10 events, 16 members), eager gossip may miss one more than
    // standard gossip. The next push/pull recovers missed events.
    expect(eager.missing).toBeLessThanOrEqual(random.missing + 1);
  });
});
