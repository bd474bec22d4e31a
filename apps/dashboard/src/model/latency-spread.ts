/** Decides whether the distances between members say anything. */
import type { MemberView } from "./member-view.ts";

/** Within one network, differences below this are noise. Two data centres are further apart. */
const FAR_MS = 5;
/** A coordinate that is wrong by a larger share has not found its place yet. */
const SETTLED_ERROR = 0.5;
/** One busy machine, or a few among many, seem far away too. */
const OUTLIER_SHARE = 0.05;

/**
 * Whether some members are clearly further from this agent than others. It is not enough that all are
 * far: that is how it looks to an agent that has just started.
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
