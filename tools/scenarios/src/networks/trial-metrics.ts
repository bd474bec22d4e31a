/**
 * The user-visible metrics that a simulation run (trial) measures, and the thresholds above which a
 * difference between two configurations counts as significant.
 */

/** A ratio, stored as a numerator and a denominator. */
export interface Share {
  count: number;
  of: number;
}

/**
 * The raw measurements from which the metrics are computed, accumulated over one or more trials.
 */
export class Tally {
  /** How often a healthy member was reported as failed, averaged over the observing members. */
  readonly falseFailures: Share = { count: 0, of: 0 };
  /** How often a graceful leave was reported as a failure, averaged over the observing members. */
  readonly failedLeaves: Share = { count: 0, of: 0 };
  /**
   * The number of seconds for which healthy members were listed as failed, averaged over the
   * observing members.
   */
  readonly wronglyFailedS: Share = { count: 0, of: 0 };
  readonly detectionsMs: number[] = [];
  /** The delivery latency for each event and receiver, or `Infinity` if the event was lost. */
  readonly deliveriesMs: number[] = [];
  readonly notRun = { all: { count: 0, of: 0 }, named: { count: 0, of: 0 } };
  readonly unanswered = { all: { count: 0, of: 0 }, named: { count: 0, of: 0 } };
  /** Bytes sent per member per second during the workload. */
  readonly bytes: Share = { count: 0, of: 0 };
  readonly datagrams: Share = { count: 0, of: 0 };
}

interface Metric {
  readonly of: (tally: Tally) => number;
  /** To count as worse, a result must exceed the baseline by more than this amount. */
  readonly margin: number;
  /** To count as worse, a result must also exceed the baseline by this factor. Default 1.3. */
  readonly factor?: number;
}

const LATE_MS = 5_000;

/** The metrics by name. Lower is always better. */
export const FIGURES = {
  "false positives": { of: ({ falseFailures }) => mean(falseFailures), margin: 0.3 },
  "s wrongly shown as failed": { of: ({ wronglyFailedS }) => mean(wronglyFailedS), margin: 3 },
  "leaves seen as failures": { of: ({ failedLeaves }) => mean(failedLeaves), margin: 0.1 },
  "s to detect": { of: ({ detectionsMs }) => median(detectionsMs) / 1_000, margin: 3 },
  "ms event latency": {
    of: ({ deliveriesMs }) => median(deliveriesMs.filter(Number.isFinite)),
    margin: 250,
  },
  "% events lost": { of: (tally) => percentAbove(tally, Number.MAX_VALUE), margin: 0.2 },
  "% events late or lost": { of: (tally) => percentAbove(tally, LATE_MS), margin: 2 },
  "% queries lost": { of: ({ notRun }) => 100 * mean(notRun.all), margin: 2 },
  "% responses lost": { of: ({ unanswered }) => 100 * mean(unanswered.all), margin: 2 },
  "% targeted queries lost": { of: ({ notRun }) => 100 * mean(notRun.named), margin: 5 },
  "% targeted responses lost": { of: ({ unanswered }) => 100 * mean(unanswered.named), margin: 5 },
  "kB/s": { of: ({ bytes }) => mean(bytes) / 1_000, margin: 1, factor: 2 },
  "datagrams/s": { of: ({ datagrams }) => mean(datagrams), margin: 10, factor: 2 },
} as const satisfies Record<string, Metric>;

/** The name of a metric, which is also its label in result tables. */
export type FigureName = keyof typeof FIGURES;

/**
 * Whether `value` is significantly worse than `other`, meaning that it exceeds `other` by both the
 * metric's absolute margin and its factor.
 */
export function isClearlyWorse(name: FigureName, value: number, other: number): boolean {
  const { factor = 1.3, margin }: Metric = FIGURES[name];
  return value - other > margin && value > factor * other;
}

function mean({ count, of }: Share): number {
  return of === 0 ? 0 : count / of;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
}

function percentAbove({ deliveriesMs }: Tally, limitMs: number): number {
  const count = deliveriesMs.filter((ms) => ms > limitMs).length;
  return 100 * mean({ count, of: deliveriesMs.length });
}
