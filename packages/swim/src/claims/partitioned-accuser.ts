/**
 * Recognises an accuser that was cut off. It could not reach others, so the deaths that it announces are only
 * accusations, which the accused can refute.
 *
 * Benefit, when two of six or seven members are cut off for 4 to 20 s: the others fail one of their own in none of
 * 300 simulated runs, instead of 61. Price: if such a death is true, each member waits for its own suspicion to end.
 * A member that has just joined, or one of the reference, does not know of the cut, and still believes the death.
 *
 * Deviation: the reference believes every death.
 */
import type { CoreContext } from "../core-context.ts";

/** Whether we cannot reach this other member, or could not a short while ago. */
export function wasRecentlyUnreachable(
  { options, table }: CoreContext,
  name: string,
  nowMs: number,
): boolean {
  const row = table.find(name);
  if (row === undefined) return table.tombstones.has(name);
  if (name === options.name) return false;
  const state = table.state(row);
  if (state !== "alive") return state !== "left";
  return table.hasRecovered(row) && nowMs - table.changedMs(row) <= options.gossipToTheDeadMs;
}
