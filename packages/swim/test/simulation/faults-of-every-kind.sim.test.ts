import {
  injectFaults,
  planEndMs,
  randomFaults,
  SeededRandom,
  SimulationError,
  smallestFailing,
  type Fault,
} from "@x/simulator";
import { describe, expect, it } from "vitest";
import {
  agreeing,
  converged,
  simulateCluster,
  type SimulatedCluster,
} from "../harness/simulate-cluster.ts";
import { campaignOf, tally } from "./campaigns.ts";

const campaign = campaignOf("faults of every kind", "faults-of-every-kind");
const NAMES = ["m0", "m1", "m2", "m3", "m4", "m5"];

/** Forms a cluster, injects the faults in `plan`, and runs until the cluster has recovered. */
function survive(seed: number, plan: readonly Fault[]): SimulatedCluster {
  const cluster = simulateCluster({
    seed,
    memberCount: NAMES.length,
    isEncrypted: seed % 2 === 0,
    network: {
      latency: { kind: "log-normal", medianMs: 5, sigma: 0.8 },
      lossRatio: 0.01,
      duplicateRatio: 0.01,
      reorderRatio: 0.02,
    },
    replayHint: (failed) => campaign.replayCommand(failed),
  });
  cluster.runUntil(converged);
  injectFaults(cluster, plan);
  cluster.runFor(planEndMs(plan) + 1);
  // Allow for the slowest recovery, in which the two sides of a partition reap each other and only
  // reconnect later.
  cluster.runUntil(converged, { withinMs: 240_000 });
  const agreed = (): boolean => agreeing(cluster);
  cluster.runUntil(agreed, { withinMs: 60_000 });
  return cluster;
}

function planOf(seed: number): Fault[] {
  const random = new SeededRandom(seed).fork("faults");
  const plan = randomFaults(random, { members: NAMES, count: 6, withinMs: 40_000 });
  // Odd seeds run without encryption, so leave out packet corruption for them. Nothing
  // authenticates their packets, so a corrupted byte could turn a message into an arbitrary claim.
  return seed % 2 === 0 ? plan : plan.filter((fault) => !isCorruption(fault));
}

function isCorruption(fault: Fault): boolean {
  return fault.kind === "impair" && (fault.rule.corruptRatio ?? 0) > 0;
}

/** Shrinks a failing fault plan and returns an error that includes the minimal plan. */
function shrunk(seed: number, plan: readonly Fault[], error: unknown): Error {
  const items = smallestFailing(plan, (part) => survive(seed, part));
  const message = error instanceof Error ? error.message : String(error);
  return new Error(`${message}\nsmallest plan that fails: ${JSON.stringify(items)}`, {
    cause: error,
  });
}

describe("faults of every kind", () => {
  it.each(campaign.batches)("end with all members agreeing on who is alive ($title)", (batch) => {
    campaign.run(batch, (seed) => {
      const plan = planOf(seed);
      for (const { kind } of plan) campaign.count(kind);
      campaign.countDistinct(
        "plans",
        plan
          .map(({ kind }) => kind)
          .toSorted()
          .join(),
      );
      let cluster: SimulatedCluster;
      try {
        cluster = survive(seed, plan);
      } catch (error) {
        throw error instanceof SimulationError ? shrunk(seed, plan, error) : error;
      }
      tally(campaign, cluster);
      expect(cluster.running).toHaveLength(NAMES.length);
    });
  });

  it.runIf(campaign.runsAllSeeds)("all occur and have effects across all seeds", () => {
    const kinds = ["crash", "pause", "slow", "drift", "partition", "impair", "flap"];
    const leastSeen = Math.min(...kinds.map((kind) => campaign.counted(kind)));
    expect(leastSeen).toBeGreaterThan(40);
    expect(campaign.counted("plans")).toBeGreaterThan(80);
    expect(campaign.counted("suspicions")).toBeGreaterThan(500);
    expect(campaign.counted("refutations")).toBeGreaterThan(200);
    expect(campaign.counted("deaths")).toBeGreaterThan(200);
  });
});
