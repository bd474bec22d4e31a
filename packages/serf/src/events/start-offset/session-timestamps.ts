/**
 * Records when a session's events arrived. This member uses the times to tell a new peer its start
 * offset: the first sequence number that the peer should deliver.
 *
 * Each retained event has a timestamp. For other events, only bounds are known: the times of the
 * session's first event, its last event and its newest evicted event.
 */
import { EVENT_RETENTION_MS } from "../../core/event-retention.ts";
import type { LamportTime } from "../../serf-event.ts";
import type { EventId } from "../../wire/session-codec.ts";

interface TimestampedEvent {
  readonly receivedMs: number;
  readonly eventId: EventId | undefined;
}

/** The start offset that this member proposes to a peer. */
interface StartOffsetProposal {
  readonly proposedOffset: number;
  /**
   * Whether `proposedOffset` may be too high. This is the case if the events just below it have
   * been evicted, and may have been sent after the peer joined.
   */
  readonly mayBeTooHigh: boolean;
  /**
   * The timestamp of the last event that the peer will skip, just before `proposedOffset`.
   * `-Infinity` if the peer skips no events, or if `mayBeTooHigh` is set.
   */
  readonly skippedMs: number;
}

/** The timestamps of one session, on the local clock. */
export class SessionTimestamps {
  /** The cluster in which the session started, or 0 if unknown. */
  originCluster = 0;
  /** When the session started, or `-Infinity` if it is known only from a snapshot. */
  beganMs: number;
  /** When the session's last event arrived. */
  lastMs: number;
  /** The Lamport time of the session's last event. */
  lastTime: LamportTime = 0n;
  /** An upper bound on the timestamps of all evicted and skipped events. */
  #lastEvictedMs = -Infinity;
  /** The newest timestamp among evicted events that were sent before their sender joined. */
  #lastEvictedBeforeJoinMs = -Infinity;
  readonly #events: ReadonlyMap<number, TimestampedEvent>;

  /** @param events - the session's retained events, by sequence number. */
  constructor(events: ReadonlyMap<number, TimestampedEvent>, nowMs: number) {
    this.#events = events;
    this.beganMs = this.lastMs = nowMs;
  }

  /**
   * Records the arrival time and Lamport time of the session's newest event.
   *
   * @param clockTime - the value of the local event clock. The clock advances past every Lamport
   *   time that it accepts. A `lastTime` at or above `clockTime` was therefore rejected, or is
   *   known only from a peer's report, and is not recorded.
   */
  noteLastEvent(lastMs: number, lastTime: LamportTime, clockTime: LamportTime): void {
    this.lastMs = lastMs;
    if (lastTime < clockTime) this.lastTime = lastTime;
  }

  /**
   * Records the Lamport time of an event that fills a gap. In anti-entropy, a report announces the
   * session's newest event before the clock has reached it, so `lastTime` may still be too low. A
   * peer would then conclude that the session ended before it joined.
   */
  noteLateEvent(lamportTime: LamportTime, clockTime: LamportTime): void {
    if (lamportTime > this.lastTime && lamportTime < clockTime) this.lastTime = lamportTime;
  }

  /** Records that events with timestamps up to `latestMs` were skipped. */
  noteSkipped(latestMs: number): void {
    this.#lastEvictedMs = Math.max(this.#lastEvictedMs, latestMs);
  }

  noteEvicted({ receivedMs, eventId }: TimestampedEvent): void {
    this.noteSkipped(receivedMs);
    if (eventId?.isBeforeJoin !== true) return;
    this.#lastEvictedBeforeJoinMs = Math.max(this.#lastEvictedBeforeJoinMs, receivedMs);
  }

  /**
   * Computes a start offset for a peer: the sequence number of the first event that this member
   * received after the peer joined.
   *
   * @param sinceMs - the peer's join time.
   * @param window - this member's delivery window for the session.
   */
  proposeStartOffset(
    sinceMs: number,
    window: { readonly next: number; readonly end: number },
  ): StartOffsetProposal {
    if (sinceMs <= this.beganMs)
      return { proposedOffset: 1, mayBeTooHigh: false, skippedMs: -Infinity };
    let proposedOffset = sinceMs > this.lastMs ? window.end : window.next;
    while ((this.#events.get(proposedOffset - 1)?.receivedMs ?? -Infinity) > sinceMs)
      proposedOffset -= 1;
    const skipped = this.#events.get(proposedOffset - 1);
    const mayBeTooHigh =
      proposedOffset > 1 && skipped === undefined && this.#lastEvictedMs > sinceMs;
    if (proposedOffset === 1 || mayBeTooHigh)
      return { proposedOffset, mayBeTooHigh, skippedMs: -Infinity };
    const skippedMs =
      proposedOffset === window.end ? this.lastMs : (skipped?.receivedMs ?? this.#lastEvictedMs);
    return { proposedOffset, mayBeTooHigh, skippedMs };
  }

  /**
   * Whether to leave it to other members to tell a new peer its start offset. This is the case if
   * this member is unsure of the offset and another member may know it exactly.
   */
  shouldDeferToPeers(
    { proposedOffset, mayBeTooHigh }: StartOffsetProposal,
    sinceMs: number,
    nowMs: number,
  ): boolean {
    // Other peers may still have the events that this member has evicted.
    if (mayBeTooHigh && nowMs - this.#lastEvictedMs < EVENT_RETENTION_MS) return true;
    // The last event that the peer would skip may have been sent before its sender joined. At the
    // join, the sender resets the timestamps of its events of the last minute, which can make that
    // event new to the peer. Only the sender knows the new timestamp, so let the sender choose the
    // offset.
    return (
      proposedOffset > 1 &&
      Math.min(sinceMs, nowMs) < this.#beforeJoinMs(proposedOffset - 1) + EVENT_RETENTION_MS
    );
  }

  /** Returns the event's timestamp if it predates its sender's join, and `-Infinity` otherwise. */
  #beforeJoinMs(number: number): number {
    const event = this.#events.get(number);
    if (event === undefined) return this.#lastEvictedBeforeJoinMs;
    return event.eventId?.isBeforeJoin === true ? event.receivedMs : -Infinity;
  }
}
