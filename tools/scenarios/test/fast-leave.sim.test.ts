/** Tests that a graceful leave is fast and safe, however recently the cluster has changed. */
import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { JoinedCluster } from "./support/joined-cluster.ts";

const SEEDS = workload({ local: [1], full: [1, 2, 3, 4, 5] });

describe.each(SEEDS)("a graceful leave (seed %i)", (seed) => {
  it("reaches every member at once during a rolling restart", () => {
    const joined = new JoinedCluster(12, 2_500, { seed });

    for (const name of ["m1", "m2", "m3", "m4"]) {
      const { reportedMs, stoppedMs } = joined.leave(name, 1_000);
      expect(reportedMs.size).toBe(11);
      expect(Math.max(...reportedMs.values())).toBeLessThan(10);
      expect(stoppedMs).toBeLessThan(60);
      joined.cluster.restart(name, { snapshot: "lost", via: "m0" });
      joined.cluster.simulation.runFor(1_000);
    }
  });

  // Among fewer than ten members, the outage also uses up all retransmissions.
  it.each([
    { memberCount: 4, ageMs: 2_500, outageMs: 400 },
    { memberCount: 8, ageMs: 20_000, outageMs: 400 },
    { memberCount: 12, ageMs: 2_500, outageMs: 150 },
    { memberCount: 12, ageMs: 30_000, outageMs: 150 },
  ])("survives a short outage: %j", ({ memberCount, ageMs, outageMs }) => {
    const joined = new JoinedCluster(memberCount, ageMs, { seed });
    joined.cluster.simulation.isolate("m2").forMs(outageMs);

    const { reportedMs } = joined.leave("m2", 15_000);

    expect(joined.failed).toEqual([]);
    expect(reportedMs.size).toBe(memberCount - 1);
  });

  it.each([
    ["local", 300],
    ["lan", 550],
    ["wan", 1_000],
  ] as const)("in the %s profile ends within %i ms if all peers have closed", (profile, ms) => {
    const joined = new JoinedCluster(3, 5_000, { seed, swim: { profile } });
    for (const name of ["m1", "m2"]) joined.cluster.crash(name);

    expect(joined.leave("m0", 5_000).stoppedMs).toBeLessThanOrEqual(ms);
  });

  it("gives its intent a head start if a standard-gossip member has just joined", () => {
    const swimOf = (name: string): { eagerGossip: boolean } => ({ eagerGossip: name !== "old" });
    const joined = new JoinedCluster(12, 2_500, { seed, swimOf });
    joined.cluster.add("old");
    joined.cluster.join("old", "m0");
    joined.cluster.simulation.runFor(500);

    expect(joined.leave("m5", 3_000).reportedMs.get("old")).toBeGreaterThanOrEqual(450);
  });

  it.each([1, 2, 5])("is fast among eager members that configure version %i", (protocolVersion) => {
    const joined = new JoinedCluster(6, 12_000, { seed, swim: { protocolVersion } });

    expect(joined.leave("m5", 1_000).stoppedMs).toBeLessThan(60);
  });
});

it("a leave does not overtake the gossip about the member's own join", () => {
  const joined = new JoinedCluster(workload({ local: 30, full: 100 }), 5_000);
  const { cluster } = joined;

  for (const stayMs of [5, 50, 200]) {
    for (let index = 0; index < 10; index += 1) {
      const name = `job-${stayMs}-${index}`;
      cluster.add(name);
      cluster.join(name, `m${index}`);
      cluster.simulation.after(stayMs, () => cluster.leave(name));
      cluster.simulation.runFor(10);
    }
    cluster.simulation.runFor(3_000);
  }
  cluster.simulation.runFor(15_000);

  expect(joined.failed).toEqual([]);
});
