import { SeededRandom } from "@x/simulator";
import { resolveSwimOptions } from "@x/swim";
import { describe, expect, it } from "vitest";
import { converged, simulateCluster, type SimulatedCluster } from "../harness/simulate-cluster.ts";
import { detectionBoundMs } from "./checkers/convergence-bounds.ts";
import { campaignOf, tally } from "./campaigns.ts";

const campaign = campaignOf("a crash", "crash-is-detected");
const OPTIONS = resolveSwimOptions({
  profile: "local",
  name: "any",
  advertiseEndpoint: { address: "10.0.0.1", port: 7_946 },
});

/** Crashes one or two of seven members and runs until every survivor has detected the crashes. */
function runScenario(seed: number): SimulatedCluster {
  const random = new SeededRandom(seed).fork("story");
  const cluster = simulateCluster({
    seed,
    memberCount: 7,
    network: { latency: { kind: "uniform", minMs: 0.2, maxMs: 20 }, lossRatio: 0.02 },
    replayHint: (failed) => campaign.replayCommand(failed),
  });
  cluster.runUntil(converged);
  cluster.runFor(random.below(3_000));
  const victims = random.chance(0.5) ? ["m5"] : ["m2", "m5"];
  for (const victim of victims) cluster.crash(victim, random.pick(["process", "machine"]));
  const boundMs = detectionBoundMs(7, victims.length, OPTIONS);
  const foundMs = cluster.runUntil(converged, { withinMs: boundMs });
  campaign.count("seconds to detection", foundMs / 1_000);
  campaign.count(`${victims.length} victims`);
  for (const victim of victims) expect(cluster.namesDeclaredDead).toContain(victim);
  return cluster;
}

describe("a crash", () => {
  it.each(campaign.batches)(
    "is detected by every member within the detection bound ($title)",
    (batch) => {
      campaign.run(batch, (seed) => {
        const cluster = runScenario(seed);
        // Keep running so that the checkers can verify that only the crashed members are reaped.
        cluster.runFor(25_000);
        expect(converged(cluster)).toBe(true);
        tally(campaign, cluster);
      });
    },
  );

  it("replays identically with the same seed and differently with another seed", () => {
    const digestOf = (seed: number): string => runScenario(seed).simulation.digest();

    expect(digestOf(3)).toBe(digestOf(3));
    expect(digestOf(3)).not.toBe(digestOf(4));
  });

  it.runIf(campaign.runsAllSeeds)(
    "leads to suspicions, deaths and reaped members across all seeds",
    () => {
      expect(campaign.counted("suspicions")).toBeGreaterThan(500);
      expect(campaign.counted("deaths")).toBeGreaterThan(500);
      expect(campaign.counted("reaped")).toBeGreaterThan(500);
      expect(campaign.counted("1 victims")).toBeGreaterThan(20);
      expect(campaign.counted("2 victims")).toBeGreaterThan(20);
    },
  );
});
