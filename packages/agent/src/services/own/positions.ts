/**
 * Gives each instance its position among the letters of the member's tag.
 *
 * A reader may still have the document from before a change, and applies the new letters to it. So an
 * instance never moves, and the place of a removed one stays empty until every reader has caught up.
 */

/** How long the place of a removed instance stays empty. */
const GONE_MS = 60_000;

/** The id of an instance, or the monotonic time from which the place may be used again. */
export type Position = string | number;

/** The positions after a change to these ids. Empty places at the end go when their time is over. */
export function placeIds(
  before: readonly Position[],
  ids: readonly string[],
  nowMs: number,
): readonly Position[] {
  const unplaced = new Set(ids);
  const positions = before.map((each) =>
    typeof each === "number" || unplaced.delete(each) ? each : nowMs + GONE_MS,
  );
  const isFree = (each: Position): boolean => typeof each === "number" && each <= nowMs;
  for (const id of unplaced) {
    const free = positions.findIndex(isFree);
    positions[free < 0 ? positions.length : free] = id;
  }
  return positions.slice(0, positions.findLastIndex((each) => !isFree(each)) + 1);
}
