import { describe, expect, it } from "vitest";
import { Cluster } from "../support/cluster.ts";

const NAMES = Array.from({ length: 12 }, (_, index) => `m${index}`);
const HALVES = [NAMES.slice(0, 6), NAMES.slice(6)] as const;

function reportsOf(cluster: Cluster, kind: string): readonly string[] {
  return cluster.reports
    .filter(({ report }) => report.kind === kind)
    .map(({ name }) => name)
    .toSorted();
}

describe("a partition of twelve members", () => {
  it("is reported once by each member when detected, and once when healed", () => {
    const cluster = new Cluster({ seed: 3, memberCount: 12 }).form();
    const { simulation } = cluster;
    simulation.runFor(10_000);

    const apart = simulation.partition(HALVES);
    simulation.runFor(120_000);
    expect(reportsOf(cluster, "partition-detected")).toEqual(NAMES.toSorted());
    expect(reportsOf(cluster, "partition-healed")).toEqual([]);
    apart.heal();
    simulation.runUntil(() => cluster.agreesOn(NAMES), { withinMs: 300_000 });
    simulation.runFor(30_000);

    expect(reportsOf(cluster, "partition-detected")).toHaveLength(12);
    expect(reportsOf(cluster, "partition-healed")).toEqual(NAMES.toSorted());
  });

  it("heals through the seed addresses when the two sides have never met", () => {
    const cluster = new Cluster({
      seed: 4,
      memberCount: 12,
      // Disable reconnects, so that only the seed addresses can heal the partition.
      swim: { lostMemberLimit: 0 },
      options: { reconnectIntervalMs: 0 },
    }).form();
    const { simulation } = cluster;
    const apart = simulation.partition(HALVES);
    for (const name of NAMES) {
      simulation.crash(name);
      cluster.restart(name);
    }
    const targets = ["m0", "m6"].map((name) => {
      const { endpoint } = cluster.core(name).localMember;
      return { endpoint, text: name };
    });
    for (const name of NAMES) {
      cluster.call(name, (core, nowMs) =>
        core.join(targets, { ignoreOldEvents: true }, nowMs, () => undefined),
      );
    }
    simulation.runFor(600_000);
    const triedCount = reportsOf(cluster, "rejoin-attempted").length;
    expect(cluster.listed("m0", "alive")).toHaveLength(6);

    apart.heal();
    simulation.runUntil(() => cluster.agreesOn(NAMES), { withinMs: 3_600_000 });

    // Each of the two sides initially makes about two rejoin attempts per minute. Over the ten
    // minutes of the partition, that gives at most 40 attempts.
    expect(triedCount).toBeGreaterThan(0);
    expect(triedCount).toBeLessThanOrEqual(40);
  });
});
