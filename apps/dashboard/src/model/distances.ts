/** Decides whether the distances between members say anything. */
import type { MemberView } from "./member-view.ts";

/** Within one network, estimates below this are noise. Two data centres are further apart. */
const FAR_MS = 3;
/** A coordinate that is wrong by a larger share has not found its place yet. */
const SETTLED_ERROR = 0.5;
/** So a few busy machines among many do not bring up the map. */
const FAR_SHARE = 0.05;

/** Whether enough members are far from this agent for a map to show something. */
export function areSpreadOut(members: readonly MemberView[]): boolean {
  const measured = members.filter(({ rttMs }) => rttMs !== undefined);
  const far = measured.filter(({ coordinate, rttMs = 0 }) => {
    return rttMs >= FAR_MS && (coordinate?.error ?? Infinity) < SETTLED_ERROR;
  });
  return far.length > measured.length * FAR_SHARE;
}
