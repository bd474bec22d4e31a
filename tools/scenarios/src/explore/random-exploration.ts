/**
 * Runs SWIM-only clusters under random fault injection, and checks all SWIM invariants after every
 * simulation step.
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
} from "../../../../packages/swim/test/harness/simulate-cluster.ts";

/**
 * Event counts summed over the explored seeds. They show whether the random faults actually caused
 * suspicions, refutations and deaths.
 */
export interface EventCounts {
  suspicions: number;
  refutations: number;
  deaths: number;
  faults: number;
}

/** A failed run. */
export interface Failure {
  readonly message: string;
  /** The run's fault plan, shrunk to a minimal set of faults that still causes a failure. */
  readonly smallest: readonly unknown[];
}

/** Runs one seed and adds its event counts to `eventCounts`. Returns the failure, if any. */
export function exploreSwim(seed: number, eventCounts: EventCounts): Failure | undefined {
  const random = new SeededRandom(seed).fork("exploration");
  const memberCount = 3 + random.below(7);
  const members = Array.from({ length: memberCount }, (_, index) => `m${index}`);
  const count = 1 + random.below(8);
  // Inject packet corruption only when encryption is on. Without encryption, a corrupted packet can
  // be accepted as a valid message.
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
    // The timeout allows for the slowest recovery: both sides of a partition have reaped each
    // other's members, and can merge only through periodic reconnection attempts.
    cluster.runUntil(converged, { withinMs: 240_000 });
    cluster.runUntil(agreeing);
    return cluster;
  };
  try {
    const cluster = play(plan);
    eventCounts.faults += plan.length;
    for (const what of ["suspicions", "refutations", "deaths"] as const) {
      eventCounts[what] += cluster.eventCount(what);
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    return { message: error.message, smallest: smallestFailing(plan, play) };
  }
}
