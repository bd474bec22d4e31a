/** Decides whether RTTs vary enough for the latency map to be useful. */
import type { MemberView } from "./member-view.ts";

/**
 * The highest and lowest RTT must differ by at least this much. A smaller difference is treated as
 * noise within a single data centre.
 */
const MIN_SPREAD_MS = 5;
/** A coordinate counts as converged when its relative error is below this value. */
const SETTLED_ERROR = 0.5;
/**
 * The fraction of members, those with the highest RTTs, to ignore as outliers. An overloaded
 * machine responds slowly, and so looks distant even if it is nearby.
 */
const OUTLIER_SHARE = 0.05;

/**
 * Whether the RTTs from this agent to the other members differ significantly from each other. High
 * RTTs alone are not enough, because every member looks distant to an agent that has just started.
 */
export function areSpreadOut(members: readonly MemberView[]): boolean {
  const distances = members
    .filter(({ coordinate }) => (coordinate?.error ?? Infinity) < SETTLED_ERROR)
    .flatMap(({ rttMs = 0 }) => (rttMs > 0 ? [rttMs] : []))
    .toSorted((one, other) => one - other);
  const [nearestMs = 0] = distances;
  const farMs = distances.at(-1 - Math.ceil(distances.length * OUTLIER_SHARE)) ?? 0;
  return farMs - nearestMs >= MIN_SPREAD_MS;
}
