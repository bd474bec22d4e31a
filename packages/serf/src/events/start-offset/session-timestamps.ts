/**
 * Records when a session's events arrived, in order to propose start offsets to peers.
 *
 * Each retained event has a timestamp. For other events, only bounds are known: the times of the
 * session's first event, its last event and its newest evicted event.
 */
import { EVENT_RETENTION_MS } from "../../core/event-retention.ts";
import type { LamportTime } from "../../serf-event.ts";
import type { EventId } from "../../wire/session-codec.ts";

/** What is needed of a remembered event. */
export interface TimestampedEvent {
  readonly receivedMs: number;
  readonly serial: EventId | undefined;
}

/** Where another member begins. */
export interface StartOffsetProposal {
  readonly begin: number;
  /** Whether forgotten events before `begin` may have been meant for that member too. */
  readonly isUnsure: boolean;
  /** When the event before `begin` came; -Infinity if there is none, or if the advice is unsure. */
  readonly skippedMs: number;
}

/** The dates of one run, on this member's clock. */
export class SessionTimestamps {
  /** The cluster in which the run began; 0 if that is not known. */
  originCluster = 0;
  /** When it began; -Infinity for a run that is known only from a snapshot. */
  beganMs: number;
  /** When its last event came. */
  lastMs: number;
  /** The Lamport time of that event. */
  lastTime: LamportTime = 0n;
  /** The events before `next` that are not remembered came at this moment or earlier. */
  #lastEvictedMs = -Infinity;
  /** The same for those among them that were sent before their sender's join. */
  #lastEvictedBeforeJoinMs = -Infinity;
  readonly #events: ReadonlyMap<number, TimestampedEvent>;

  /** @param events - the remembered events of the run, by number. */
  constructor(events: ReadonlyMap<number, TimestampedEvent>, nowMs: number) {
    this.#events = events;
    this.beganMs = this.lastMs = nowMs;
  }

  /** @param clockTime - the event clock. A Lamport time that it has not reached is not believed. */
  noteLastEvent(lastMs: number, lastTime: LamportTime, clockTime: LamportTime): void {
    this.lastMs = lastMs;
    if (lastTime < clockTime) this.lastTime = lastTime;
  }

  /** This member has passed events that it does not have. They came at this moment or earlier. */
  noteSkipped(latestMs: number): void {
    this.#lastEvictedMs = Math.max(this.#lastEvictedMs, latestMs);
  }

  /** This member no longer remembers the event. */
  noteEvicted({ receivedMs, serial }: TimestampedEvent): void {
    this.noteSkipped(receivedMs);
    if (serial?.isBeforeJoin !== true) return;
    this.#lastEvictedBeforeJoinMs = Math.max(this.#lastEvictedBeforeJoinMs, receivedMs);
  }

  /**
   * Finds the first event that came after a moment.
   *
   * @param sinceMs - from when on the run's events are meant for the other member.
   * @param window - how far this member has got.
   */
  proposeStartOffset(
    sinceMs: number,
    window: { readonly next: number; readonly end: number },
  ): StartOffsetProposal {
    if (sinceMs <= this.beganMs) return { begin: 1, isUnsure: false, skippedMs: -Infinity };
    let begin = sinceMs > this.lastMs ? window.end : window.next;
    while ((this.#events.get(begin - 1)?.receivedMs ?? -Infinity) > sinceMs) begin -= 1;
    const skipped = this.#events.get(begin - 1);
    const isUnsure = begin > 1 && skipped === undefined && this.#lastEvictedMs > sinceMs;
    if (begin === 1 || isUnsure) return { begin, isUnsure, skippedMs: -Infinity };
    const skippedMs =
      begin === window.end ? this.lastMs : (skipped?.receivedMs ?? this.#lastEvictedMs);
    return { begin, isUnsure, skippedMs };
  }

  /** Whether another member may give better advice than this. Then this one says nothing, and the asker asks on. */
  shouldDeferToPeers(
    { begin, isUnsure }: StartOffsetProposal,
    sinceMs: number,
    nowMs: number,
  ): boolean {
    // Others have not forgotten the events yet.
    if (isUnsure && nowMs - this.#lastEvictedMs < EVENT_RETENTION_MS) return true;
    // For a minute, the sender may give an event from before its join a later date. Only it knows of that.
    return (
      begin > 1 && Math.min(sinceMs, nowMs) < this.#beforeJoinMs(begin - 1) + EVENT_RETENTION_MS
    );
  }

  /** When an event came, if it was sent before its sender's join; otherwise -Infinity. */
  #beforeJoinMs(number: number): number {
    const event = this.#events.get(number);
    if (event === undefined) return this.#lastEvictedBeforeJoinMs;
    return event.serial?.isBeforeJoin === true ? event.receivedMs : -Infinity;
  }
}
