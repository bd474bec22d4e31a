/** Decides whether RTTs vary enough for the latency map to be useful. */
import type { MemberView } from "./member-view.ts";

/** Smaller RTT differences are treated as noise within a single data centre. */
const FAR_MS = 5;
/** A coordinate counts as converged when its relative error is below this value. */
const SETTLED_ERROR = 0.5;
/** This fraction of the highest RTTs is ignored, because overloaded machines also look distant. */
const OUTLIER_SHARE = 0.05;

/**
 * Checks whether the RTTs from this agent vary significantly. Uniformly high RTTs do not count,
 * because every member looks distant to an agent that has just started.
 */
export function areSpreadOut(members: readonly MemberView[]): boolean {
  const distances = members
    .filter(({ coordinate }) => (coordinate?.error ?? Infinity) < SETTLED_ERROR)
    .flatMap(({ rttMs = 0 }) => (rttMs > 0 ? [rttMs] : []))
    .toSorted((one, other) => one - other);
  const [nearestMs = 0] = distances;
  const farMs = distances.at(-1 - Math.ceil(distances.length * OUTLIER_SHARE)) ?? 0;
  return farMs - nearestMs >= FAR_MS;
}
