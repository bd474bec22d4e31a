/**
 * In a cluster of 21, the last subtree of the broadcast tree wraps around the ring. If it overtakes
 * the originator's other packets, the tree misses a member, and a gossip round has to reach it.
 */
import { describe, expect, it } from "vitest";
import { simulateCluster } from "../support/simulate-cluster.ts";

/** The root of m0's last subtree, 16 positions ahead of m0 on the ring. */
const LAST_TARGET = "m15";
/** Long enough for every packet of the tree to arrive. */
const TREE_MS = 20;

describe("a member that the broadcast tree misses", () => {
  it.each(["user", "query"])("receives a %s broadcast by standard gossip", (kind) => {
    const cluster = simulateCluster({
      seed: 1,
      memberCount: 21,
      network: { latency: { kind: "uniform", minMs: 0.9, maxMs: 1.1 } },
    }).form();
    cluster.runFor(10_000);
    const to = cluster.names.filter((name) => name !== LAST_TARGET);
    cluster.impair({ from: ["m0"], to, extraLatencyMs: 10 });
    const receiverCount = (): number =>
      cluster.told.filter(({ event }) => event.kind === kind).length;

    cluster.call("m0", (core, nowMs) => {
      if (kind === "user") core.userEvent("deploy", new Uint8Array(0), { coalesce: false }, nowMs);
      else core.query("load", undefined, {}, {}, nowMs);
    });

    cluster.runFor(TREE_MS);
    expect(receiverCount()).toBe(20);
    cluster.runFor(2_000);
    expect(receiverCount()).toBe(21);
  });
});
