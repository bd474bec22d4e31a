/**
 * Chooses this member's start offset in an unknown session. `README.md` has examples.
 *
 * A received event may be an old retransmission or a replay. A low Lamport time does not prove
 * that, because the sender's clock may be behind. The member therefore requests the offset from its
 * peers, unless the session's first event is clearly new.
 */
import { SESSION_ACTIVE_MS } from "../../core/event-retention.ts";
import type { SerfContext } from "../../serf-context.ts";
import type { LamportTime } from "../../serf-event.ts";
import type { SessionReport, EventId } from "../../wire/session-codec.ts";
import type { JoinTimes } from "./join-times.ts";

/** This member does not know yet where it begins. It keeps the run's events, and delivers none. */
export interface UnknownStartOffset {
  readonly state: "asking";
  /** Whom to ask first: the hash of the sender's name, if an event has brought it. */
  readonly sender?: number | undefined;
}

/** The first event of a run that is meant for this member. */
export interface StartOffset {
  /**
   * - `following`: the usual case. It delivers the events in order, and counts those that it gives up.
   * - `resuming`: its snapshot has only a Lamport time. It hides the events up to that time, and then follows.
   * - `unanswered`: nobody has answered. It delivers the later events, but reports on the run to nobody.
   */
  readonly state: "following" | "resuming" | "unanswered";
  readonly number: number;
  /** Whether earlier events may have been meant for it too. Nobody knows how many. */
  readonly hasUncountedLoss?: boolean;
  /** When the event before `number` came, if that date is why it was skipped. */
  readonly skippedMs?: number | undefined;
}

/** The shortcut that needs no question: the event is number 1 of its run, and was sent after this member's arrival. */
export function startOffsetFromEvent(
  event: { readonly lamportTime: LamportTime; readonly serial: EventId | undefined },
  joinTimes: JoinTimes,
  { lineage, registry }: SerfContext,
): StartOffset | undefined {
  const { lamportTime, serial } = event;
  const isAlone = registry.size <= 1;
  if (serial?.number !== 1 || isAlone || lamportTime < joinTimes.firstNewTime) return undefined;
  // Members that have met only plain ones have no cluster id in common. Among them the Lamport time decides alone.
  if (serial.originCluster !== undefined && !lineage.isNew) {
    const mergedMs = lineage.sinceMs(serial.originCluster);
    // The Lamport times of another cluster say nothing until the two clocks have met.
    if (mergedMs === undefined || (mergedMs > -Infinity && !joinTimes.isSettled)) return undefined;
  }
  return { state: "following", number: 1 };
}

/** Takes the advice in another member's report. @returns `undefined` if this member must ask on. */
export function startOffsetFromReport(
  report: SessionReport,
  joinTimes: JoinTimes,
  nowMs: number,
): StartOffset | undefined {
  const { beganAgeMs, begin, end, hasUncountedLoss, lastAgeMs, lastTime, skippedAgeMs } = report;
  const savedTime = joinTimes.savedTimeFor(nowMs - beganAgeMs);
  const endedBeforeRestart = savedTime !== undefined && lastTime > 0n && lastTime <= savedTime;
  if (endedBeforeRestart) return { state: "following", number: end };
  if (endedBeforeJoin(report, joinTimes)) {
    // The reporter has restarted and lost its dates. Another member may still have them, and dates count for more.
    const mayOthersKnowBetter = begin < end && lastAgeMs <= SESSION_ACTIVE_MS;
    return mayOthersKnowBetter ? undefined : { state: "following", number: end };
  }
  if (savedTime !== undefined) return { state: "resuming", number: begin };
  return { state: "following", number: begin, hasUncountedLoss, skippedMs: nowMs - skippedAgeMs };
}

/**
 * Nobody has answered, so this member skips all events so far. That is a loss, unless the answer to its join has listed
 * each of them as old.
 *
 * @param waiting - the events that it has kept meanwhile.
 */
export function startOffsetOnTimeout(
  waiting: readonly { readonly plainCopy: "old" | "new" | undefined }[],
  end: number,
): StartOffset {
  const hasUncountedLoss = waiting.some(({ plainCopy }) => plainCopy !== "old");
  return { state: "unanswered", number: end, hasUncountedLoss };
}

/**
 * Whether a run without usable dates has ended before this member arrived, judged by its Lamport time. Dates are
 * missing if the reporter has the run from its snapshot, or if nobody lists it any more.
 */
export function endedBeforeJoin(report: SessionReport, joinTimes: JoinTimes): boolean {
  const { beganAgeMs, lastAgeMs, lastTime, originCluster } = report;
  const lacksDates = beganAgeMs === Infinity || lastAgeMs > SESSION_ACTIVE_MS;
  return lacksDates && lastTime < joinTimes.lamportTimeIn(originCluster);
}
