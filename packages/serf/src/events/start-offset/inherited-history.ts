/**
 * Keeps a machine that was cloned with another member's snapshot from running old events.
 *
 * A restarted member catches up on missed events of any age. A snapshot that does not list this
 * member's name was written by another member, perhaps long ago for a machine image, so the events
 * since then were never meant for this member. It may also belong to a machine that was only
 * renamed, so the most recent events are still delivered.
 *
 * Deviation: HashiCorp Serf delivers every retained event that is newer than the snapshot.
 */
import type { SerfContext } from "../../serf-context.ts";
import type { LamportTime } from "../../serf-event.ts";

/** How far before its start a member catches up from another member's snapshot. */
const INHERITED_CATCH_UP_MS: number = 50 * 60_000;

/** Whether this member started from a snapshot that another member wrote. */
export function hasInheritedSnapshot({ environment, name }: SerfContext): boolean {
  const alive = environment.recovered?.alive;
  return alive !== undefined && alive.size > 0 && !alive.has(name);
}

/**
 * Makes an inherited snapshot this member's own, at the first push/pull. Until then the member's
 * name is kept out of the snapshot, so that a restart still recognises the snapshot as inherited.
 */
export function adoptInheritedSnapshot(context: SerfContext): void {
  const { clocks, name, registry, snapshot } = context;
  const self = registry.find(name);
  if (self === undefined || !hasInheritedSnapshot(context)) return;
  snapshot?.recordArrival(clocks.event.time - 1n);
  snapshot?.record({ kind: "member-join", members: [self.member] }, clocks.member.time);
}

/**
 * Whether an event is too old for a member that started from a snapshot at `startedMs`. An adopted
 * snapshot can still hold the other member's delivery positions, so the limit continues to apply to
 * events from before the saved join.
 */
export function isInheritedHistory(
  { lamportTime, receivedMs }: { readonly lamportTime: LamportTime; readonly receivedMs: number },
  startedMs: number,
  context: SerfContext,
): boolean {
  if (receivedMs >= startedMs - INHERITED_CATCH_UP_MS) return false;
  const { arrivalTime = -1n } = context.environment.recovered ?? {};
  return hasInheritedSnapshot(context) || lamportTime <= arrivalTime;
}
