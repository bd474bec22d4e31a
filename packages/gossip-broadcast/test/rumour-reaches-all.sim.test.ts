import { seeds } from "@x/simulator";
import { runCount } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { GossipCluster } from "./support/gossip-cluster.ts";
import { payloadOf } from "./support/broadcast-factory.ts";

describe("gossip in a simulated cluster", () => {
  it.each(seeds(runCount(100)))(
    "reaches at least 199 of 200 members, then stops (seed %i)",
    (seed) => {
      const cluster = new GossipCluster({ seed, memberCount: 200, retransmitMultiplier: 4 });
      const rumour = payloadOf(60);

      cluster.tell(0, rumour);
      const rounds = cluster.runUntilQuiet(24);

      const receivedCount = cluster.heardBy(rumour);
      expect(receivedCount).toBeGreaterThanOrEqual(199);
      // Each member that received the broadcast transmits it 12 times, which is the retransmit limit
      // for 200 members with a multiplier of 4.
      expect(cluster.packetCount).toBe(12 * receivedCount);
      expect(rounds).toBeGreaterThanOrEqual(6);
    },
  );

  // If every member delivers k copies to random peers, a given member is missed with probability
  // e^-k (Bailey 1975, §9).
  it.each([
    { retransmitMultiplier: 4, lossRatio: 0, missRatio: Math.exp(-12) },
    { retransmitMultiplier: 4, lossRatio: 0.25, missRatio: Math.exp(-9) },
    { retransmitMultiplier: 2, lossRatio: 0, missRatio: Math.exp(-6) },
    { retransmitMultiplier: 2, lossRatio: 0.25, missRatio: Math.exp(-4.5) },
  ])(
    "stays within the theoretical miss rate with λ = $retransmitMultiplier, loss $lossRatio",
    ({ retransmitMultiplier, lossRatio, missRatio }) => {
      let missed = 0;

      for (const seed of seeds(100, 1_000)) {
        const options = { seed, memberCount: 200, retransmitMultiplier, lossRatio };
        const cluster = new GossipCluster(options);
        const rumour = payloadOf(60);
        cluster.tell(0, rumour);
        cluster.runUntilQuiet(60);
        missed += 200 - cluster.heardBy(rumour);
      }

      // Allow 1.5 times the misses expected in 100 runs with 200 members, plus 3 for sampling
      // noise.
      expect(missed).toBeLessThanOrEqual(3 + 1.5 * missRatio * 100 * 200);
    },
  );

  it("usually misses at least one member with λ = 1", () => {
    let complete = 0;

    for (const seed of seeds(100)) {
      const cluster = new GossipCluster({ seed, memberCount: 200, retransmitMultiplier: 1 });
      const rumour = payloadOf(60);
      cluster.tell(0, rumour);
      cluster.runUntilQuiet(40);
      if (cluster.heardBy(rumour) === 200) complete += 1;
    }

    expect(complete).toBeLessThan(50);
  });

  it("delivers over 99.9 % of 300 concurrent broadcasts in 1400-byte packets", () => {
    const cluster = new GossipCluster({ seed: 7, memberCount: 50, retransmitMultiplier: 4 });
    const rumours = Array.from({ length: 300 }, (_, index) => payloadOf(40 + (index % 80), index));

    rumours.forEach((rumour, index) => cluster.tell(index % 50, rumour));
    cluster.runUntilQuiet(200);

    const receivedCount = rumours.reduce((sum, rumour) => sum + cluster.heardBy(rumour), 0);
    expect(receivedCount / (300 * 50)).toBeGreaterThan(0.999);
  });

  it("is deterministic for a given seed", () => {
    const packets = [1, 2].map(() => {
      const cluster = new GossipCluster({ seed: 3, memberCount: 100, retransmitMultiplier: 2 });
      cluster.tell(0, payloadOf(9));
      return [cluster.runUntilQuiet(40), cluster.packetCount];
    });

    expect(packets[0]).toEqual(packets[1]);
  });
});
