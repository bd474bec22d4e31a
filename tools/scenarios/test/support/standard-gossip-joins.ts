import { Cluster } from "../../src/cluster.ts";

/**
 * Returns how many milliseconds a cluster with standard gossip takes to converge after all its
 * members join through `m0`, 1 ms apart.
 */
export function standardGossipConvergenceMs(seed: number, memberCount: number): number {
  const swim = { eagerGossip: false };
  const cluster = new Cluster({ seed, layer: "swim", digest: false, keepEvents: 8, swim });
  cluster.addMany(memberCount);
  cluster.simulation.runFor(500);
  const startMs = cluster.nowMs;
  for (let index = 1; index < memberCount; index += 1) {
    cluster.simulation.after(index, () => cluster.join(`m${index}`, "m0"));
  }
  cluster.simulation.runUntil(() => cluster.views.allAgree, { withinMs: 60_000, everyMs: 10 });
  return cluster.nowMs - startMs;
}
