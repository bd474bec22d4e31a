/**
 * Runs SWIM clusters with random faults. All SWIM checkers run at every step.
 */
import {
  injectFaults,
  planEndMs,
  randomFaults,
  SeededRandom,
  SimulationError,
  smallestFailing,
  type Fault,
} from "@x/simulator";
import {
  agreeing,
  converged,
  simulateCluster,
  type SimulatedCluster,
} from "../../../../packages/swim/test/support/simulate-cluster.ts";

/** Counts of what happened in a campaign, to check that the interesting cases occurred. */
export interface Sightings {
  suspicions: number;
  refutations: number;
  deaths: number;
  faults: number;
}

/** A failed run. */
export interface Failure {
  readonly message: string;
  /** The fault plan after shrinking. */
  readonly smallest: readonly unknown[];
}

/** Runs one seed and adds its event counts to `sightings`. Returns the failure, if any. */
export function exploreSwim(seed: number, sightings: Sightings): Failure | undefined {
  const random = new SeededRandom(seed).fork("exploration");
  const memberCount = 3 + random.below(7);
  const members = Array.from({ length: memberCount }, (_, index) => `m${index}`);
  const count = 1 + random.below(8);
  // Only inject corruption with encryption on. Otherwise a corrupt packet can parse as valid.
  const isEncrypted = seed % 2 === 0;
  const plan = randomFaults(random, { members, count, withinMs: 40_000 }).filter(
    (fault) => isEncrypted || fault.kind !== "impair" || fault.rule.corruptRatio === undefined,
  );
  const play = (faults: readonly Fault[]): SimulatedCluster => {
    const cluster = simulateCluster({
      seed,
      memberCount,
      isEncrypted,
      network: {
        latency: { kind: "log-normal", medianMs: 5, sigma: 0.8 },
        lossRatio: 0.01,
        duplicateRatio: 0.01,
        reorderRatio: 0.02,
      },
      replayHint: () => `pnpm sim explore --from ${seed} --seeds 1`,
    });
    cluster.runUntil(converged);
    injectFaults(cluster, faults);
    cluster.runFor(planEndMs(faults) + 1);
    // Allow for the slowest case: both sides of a partition have reaped each other, and only
    // recover by reconnecting to lost members.
    cluster.runUntil(converged, { withinMs: 240_000 });
    cluster.runUntil(agreeing);
    return cluster;
  };
  try {
    const cluster = play(plan);
    sightings.faults += plan.length;
    for (const what of ["suspicions", "refutations", "deaths"] as const) {
      sightings[what] += cluster.sighted(what);
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    return { message: error.message, smallest: smallestFailing(plan, play) };
  }
}
