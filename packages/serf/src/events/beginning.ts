/**
 * Where a member begins in a run that it does not know. It is told, and never guesses.
 *
 * Gossip may bring old events, and so may somebody who has recorded packets. A low Lamport time does not prove an
 * event old either: the sender's clock may have stood still. Only a member that has followed the run knows.
 */
import type { Lineage } from "../core/lineage.ts";
import type { RunReport } from "../wire/run-codec.ts";
import type { Arrival } from "./arrival.ts";
import type { LoggedEvent } from "./event-log.ts";
import type { Beginning, Run } from "./run.ts";
import { LISTED_MS } from "./runs.ts";

/** What a member has heard about a run: an event, the report of another member, or nothing for 65 s. */
export type Word =
  | { readonly kind: "event"; readonly event: LoggedEvent }
  | { readonly kind: "report"; readonly report: RunReport }
  | { readonly kind: "silence" };

/** The member that wants to begin. */
export interface Beginner {
  readonly arrival: Arrival;
  readonly lineage: Lineage;
  /** Whether it knows no other member, and so has not arrived anywhere. */
  readonly isAlone: boolean;
  readonly nowMs: number;
}

/** @returns `undefined` if the member must go on asking. */
export function whereToBegin(run: Run, word: Word, member: Beginner): Beginning | undefined {
  const { arrival, nowMs } = member;
  switch (word.kind) {
    case "event":
      if (word.event.serial?.number !== 1 || mayBeOlder(word.event, member)) return undefined;
      return { state: "following", number: 1, isVague: false };
    case "report": {
      const { beganAgeMs, begin, end, isVague, lastAgeMs, lastTime, pastAgeMs } = word.report;
      const savedTime = arrival.savedTimeFor(nowMs - beganAgeMs);
      const isSaved = savedTime !== undefined && lastTime > 0n && lastTime <= savedTime;
      const isOver = endedBefore(word.report, arrival);
      // The other member has restarted. One that has not may know that the run is younger than its time suggests.
      if (isOver && !isSaved && begin < end && lastAgeMs <= LISTED_MS) return undefined;
      if (isSaved || isOver) return { state: "following", number: end, isVague: false };
      if (savedTime !== undefined) return { state: "resuming", number: begin, isVague: false };
      return { state: "following", number: begin, isVague, pastMs: nowMs - pastAgeMs };
    }
    case "silence": {
      const isVague = run
        .waiting()
        .some(
          ({ plainCopy, serial }) => plainCopy !== "old" && (serial?.number ?? 0) >= run.oldEnd,
        );
      return { state: "unanswered", number: run.end, isVague };
    }
  }
}

/**
 * Whether a run has ended before this member arrived. Its Lamport time decides only if its age cannot: for a run
 * that nobody lists any more, and for one that the other member has from its snapshot.
 */
export function endedBefore(report: RunReport, arrival: Arrival): boolean {
  const { beganAgeMs, home, lastAgeMs, lastTime } = report;
  return (beganAgeMs === Infinity || lastAgeMs > LISTED_MS) && lastTime < arrival.timeIn(home);
}

/** Members that have met only plain ones have no cluster in common, so among them the Lamport time decides alone. */
function mayBeOlder(
  { lamportTime, serial }: LoggedEvent,
  { arrival, isAlone, lineage }: Beginner,
): boolean {
  if (isAlone || lamportTime < arrival.freshTime) return true;
  if (serial?.home === undefined || lineage.isNew) return false;
  const sinceMs = lineage.sinceMs(serial.home);
  return sinceMs === undefined || (sinceMs > -Infinity && !arrival.isSettled);
}
