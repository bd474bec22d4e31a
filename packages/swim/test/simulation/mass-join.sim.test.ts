import { SeededRandom } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { agreeing, converged, simulateCluster } from "../harness/simulate-cluster.ts";
import { campaignOf, tally } from "./campaigns.ts";

const campaign = campaignOf("a mass join", "mass-join");

describe("a mass join", () => {
  it.each(campaign.batches)(
    "of sixteen into a cluster of four is known to all in 20 s ($title)",
    (batch) => {
      campaign.run(batch, (seed) => {
        const random = new SeededRandom(seed).fork("story");
        const cluster = simulateCluster({
          seed,
          memberCount: 4,
          network: { latency: { kind: "uniform", minMs: 0.2, maxMs: 20 }, lossRatio: 0.05 },
          replayHint: (failed) => campaign.replayCommand(failed),
        });
        cluster.runUntil(converged);

        for (let index = 0; index < 16; index += 1) {
          const name = `new-${index}`;
          cluster.after(random.below(500), () => cluster.add(name));
        }
        cluster.runFor(500);
        // The 20 s limit allows for several failed join attempts in a row. Each costs 3 s: a 1 s
        // timeout plus a 2 s retry delay.
        const convergedMs = cluster.runUntil(converged, { withinMs: 20_000 });
        campaign.count("ms", convergedMs);
        const agreed = (): boolean => agreeing(cluster);
        cluster.runUntil(agreed, { withinMs: 15_000 });

        expect(cluster.running).toHaveLength(20);
        expect([...cluster.namesDeclaredDead]).toEqual([]);
        tally(campaign, cluster);
      });
    },
  );

  it.runIf(campaign.runsAllSeeds)(
    "emitted exactly one join event per member on every member",
    () => {
      expect(campaign.counted("joins")).toBe(20 * 20 * campaign.seedCount);
    },
  );
});
