/** Decides whether a series of measurements has levelled off. */
import type { KernelUsage } from "./kernel-usage.ts";

/** A series needs this many values, so that each of its thirds has several values. */
export const MINIMUM_LENGTH = 9;

/** How much a series may still rise. The larger of the two limits applies. */
export interface Tolerance {
  readonly absolute: number;
  /** A fraction of the earlier level. */
  readonly relative: number;
}

/** RSS also counts the executable's pages, which the kernel evicts and reloads as it sees fit. */
export const TOLERANCES: Readonly<Record<keyof KernelUsage, Tolerance>> = {
  privateMiB: { absolute: 2, relative: 0.1 },
  rssMiB: { absolute: 8, relative: 0.2 },
  descriptors: { absolute: 4, relative: 0 },
  threads: { absolute: 4, relative: 0 },
};

export interface Trend {
  /** The baseline of the middle third. */
  readonly earlier: number;
  /** The baseline of the last third. */
  readonly later: number;
  readonly hasPlateau: boolean;
}

/**
 * Compares the last two thirds of a series that was sampled at regular intervals. The first third
 * is the warm-up, in which caches fill and the heap finds its size.
 */
export function trendOf(series: readonly number[], { absolute, relative }: Tolerance): Trend {
  if (series.length < MINIMUM_LENGTH) {
    throw new RangeError(`a trend needs at least ${MINIMUM_LENGTH} values, got ${series.length}`);
  }
  const third = Math.floor(series.length / 3);
  const earlier = baseline(series.slice(-2 * third, -third));
  const later = baseline(series.slice(-third));
  return { earlier, later, hasPlateau: later - earlier <= Math.max(absolute, relative * earlier) };
}

/**
 * Returns the 10th percentile. Garbage can accumulate for minutes between full collections, so only
 * the low values show how much a process retains.
 */
function baseline(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 10)] ?? NaN;
}
