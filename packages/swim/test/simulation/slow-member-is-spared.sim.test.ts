import { SeededRandom } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { converged, simulateCluster, type SimulatedCluster } from "../harness/simulate-cluster.ts";
import { campaignOf, tally } from "./campaigns.ts";

const campaign = campaignOf("a slow member", "slow-member-is-spared");

const FAULT_MS = 40_000;

function formCluster(seed: number): SimulatedCluster {
  const formed = simulateCluster({
    seed,
    memberCount: 7,
    options: { profile: "lan" },
    network: { latency: { kind: "uniform", minMs: 0.2, maxMs: 10 } },
    replayHint: (failed) => campaign.replayCommand(failed),
  });
  formed.runUntil(converged);
  return formed;
}

/** Repeatedly pauses and resumes `m3` to simulate CPU starvation. */
function starve(
  cluster: SimulatedCluster,
  random: SeededRandom,
  times: { readonly longestStopMs: number; readonly shortestRunMs: number },
): void {
  const endMs = cluster.nowMs + FAULT_MS;
  const pause = (): void => {
    if (cluster.nowMs >= endMs) return;
    const stoppedMs = random.between(200, times.longestStopMs);
    cluster.pause("m3").forMs(stoppedMs);
    cluster.after(stoppedMs + random.between(times.shortestRunMs, 1_000), pause);
  };
  pause();
}

describe("a slow member", () => {
  it.each(campaign.batches)(
    "that still responds in time is never declared dead ($title)",
    (batch) => {
      campaign.run(batch, (seed) => {
        const cluster = formCluster(seed);
        const random = new SeededRandom(seed).fork("story");

        // Keep the processing time per input below 110 ms. The member handles about eight timers
        // and packets per second, so it would fall further and further behind if each took longer.
        if (seed % 2 === 0) cluster.slowDown("m3", random.between(40, 90)).forMs(FAULT_MS);
        else starve(cluster, random, { longestStopMs: 2_000, shortestRunMs: 500 });
        cluster.runFor(FAULT_MS + 5_000);

        expect([...cluster.namesDeclaredDead]).toEqual([]);
        cluster.runUntil(converged);
        tally(campaign, cluster);
        campaign.count("suspicions survived", cluster.eventCount("suspicions"));
      });
    },
  );

  it.each(campaign.batches)(
    "that is mostly paused does not get healthy members declared dead ($title)",
    (batch) => {
      campaign.run(batch, (seed) => {
        const cluster = formCluster(seed);
        const random = new SeededRandom(seed).fork("story");

        starve(cluster, random, { longestStopMs: 6_000, shortestRunMs: 100 });
        cluster.runFor(FAULT_MS + 5_000);

        expect([...cluster.namesDeclaredDead].filter((name) => name !== "m3")).toEqual([]);
        cluster.runUntil(converged, { withinMs: 120_000 });
        tally(campaign, cluster);
      });
    },
  );

  it.runIf(campaign.runsAllSeeds)(
    "is suspected and refutes thousands of times across all seeds",
    () => {
      expect(campaign.counted("suspicions")).toBeGreaterThan(1_000);
      expect(campaign.counted("refutations")).toBeGreaterThan(300);
    },
  );
});
