import { describe, expect, it } from "vitest";
import { clusterAtOnce } from "../src/formed-at-once.ts";

describe("a cluster formed at once", () => {
  it("has members that all know each other, and whose news comes to an end", () => {
    const cluster = clusterAtOnce(150, { seed: 1, swim: { probeIntervalMs: 0 } });
    const everybody = cluster.believedBy("m0");
    expect(everybody).toHaveLength(150);
    for (const observer of ["m1", "m75", "m149"]) {
      expect(cluster.believedBy(observer)).toEqual(everybody);
    }
    cluster.simulation.runFor(30_000);
    const before = cluster.simulation.traffic().datagramsSent;
    cluster.simulation.runFor(10_000);
    expect(cluster.simulation.traffic().datagramsSent).toBe(before);
  });

  it("behaves like any other: all members learn of a crash", () => {
    const cluster = clusterAtOnce(80, { seed: 2 });
    cluster.crash("m40", "machine");
    cluster.simulation.runUntil(() => cluster.views.allAgree, { withinMs: 60_000 });
    expect(cluster.believedBy("m7")).toHaveLength(79);
  });
});
