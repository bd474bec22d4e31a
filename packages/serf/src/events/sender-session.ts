/**
 * A *sender session* is a stream of events from one process, with a random ID and sequence numbers
 * from 1. This file holds the receiver's state for a session: the reorder window, the start offset,
 * the retained events and their timestamps. See `start-offset/README.md`.
 */
import type { RunPosition } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { SessionReport } from "../wire/session-codec.ts";
import type { StartOffset, UnknownStartOffset } from "./start-offset/choose-start-offset.ts";
import { SessionTimestamps } from "./start-offset/session-timestamps.ts";
import { DeliveryWindow } from "./delivery-window.ts";
import type { LoggedEvent } from "./event-log.ts";

export class SenderSession {
  readonly id: number;
  readonly window: DeliveryWindow;
  readonly timestamps: SessionTimestamps;
  startOffset: StartOffset | UnknownStartOffset = { state: "requesting" };
  /** The hash of the sender's name, if an event included it. */
  senderHash: number | undefined;
  /**
   * Events below this sequence number were skipped or have expired, so peers should not request
   * them.
   */
  #goneBelow = 1;
  /** The retained events by sequence number, including delivered events that peers may request. */
  readonly #events = new Map<number, LoggedEvent>();

  constructor(id: number, nowMs: number, next: number = 1) {
    this.id = id;
    this.window = new DeliveryWindow(next);
    this.timestamps = new SessionTimestamps(this.#events, nowMs);
  }

  /**
   * Restores a session from a snapshot. The snapshot stores the next sequence number to deliver,
   * the last event's Lamport time, and the ID of the cluster in which the session started (`home`).
   * It stores no timestamps in milliseconds.
   */
  static fromSnapshot(
    { home, id, lastTime, next }: RunPosition,
    cluster: number,
    nowMs: number,
  ): SenderSession {
    const session = new SenderSession(id, nowMs, next);
    session.startOffset = { state: "following", number: 1 };
    session.setOrigin(home ?? cluster, -Infinity);
    session.timestamps.lastTime = lastTime;
    session.timestamps.noteSkipped(nowMs);
    return session;
  }

  get state(): (StartOffset | UnknownStartOffset)["state"] {
    return this.startOffset.state;
  }

  /** Whether this member knows enough about the session to report it to peers. */
  get isReportable(): boolean {
    return this.state === "following" || this.state === "resuming";
  }

  get goneBelow(): number {
    return this.#goneBelow;
  }

  event(number: number): LoggedEvent | undefined {
    return this.#events.get(number);
  }

  /** The received events that have not been delivered yet, in order. */
  bufferedEvents(): readonly LoggedEvent[] {
    return [...this.window.buffered].flatMap((number) => this.#events.get(number) ?? []);
  }

  /**
   * Buffers a new event.
   *
   * @param clockTime - the current value of the Lamport clock for user events.
   */
  add(number: number, event: LoggedEvent, clockTime: LamportTime): void {
    const { timestamps, window } = this;
    if (number >= window.end)
      timestamps.noteLastEvent(event.receivedMs, event.lamportTime, clockTime);
    else timestamps.noteLateEvent(event.lamportTime, clockTime);
    window.add(number);
    this.#events.set(number, event);
    this.senderHash ??= event.eventId?.sender;
  }

  /**
   * Whether a sequence number is below the start offset or, while the offset is unknown, below all
   * buffered events.
   */
  startsAfter(number: number): boolean {
    if (this.startOffset.state !== "requesting") return number < this.startOffset.number;
    const [lowest = Infinity] = this.window.buffered;
    return number < lowest;
  }

  /** Returns the next event to deliver and advances the window, if that event has arrived. */
  takeNext(): LoggedEvent | undefined {
    const number = this.state === "requesting" ? undefined : this.window.takeNext();
    return number === undefined ? undefined : this.#events.get(number);
  }

  /**
   * Skips the missing events that block delivery, and returns their count. Stops at the first
   * buffered event or at the sequence number `before`, whichever is lower.
   */
  skipGap(before: number): number {
    const count = this.state === "requesting" ? 0 : this.window.skipGap(before);
    if (count === 0) return 0;
    this.#goneBelow = this.window.next;
    this.timestamps.noteSkipped(
      this.#events.get(this.window.next)?.receivedMs ?? this.timestamps.lastMs,
    );
    return count;
  }

  /**
   * Drops a retained event.
   *
   * @param isGone - whether peers have probably evicted the event too. If so, this member's session
   *   reports tell peers to stop requesting it.
   */
  evict(number: number, { isGone }: { readonly isGone: boolean }): void {
    const event = this.#events.get(number);
    if (event === undefined) return;
    this.#events.delete(number);
    this.timestamps.noteEvicted(event);
    if (isGone) this.#goneBelow = Math.max(this.#goneBelow, number + 1);
  }

  /**
   * Sets the first sequence number to deliver, and discards any buffered events below it. This ends
   * the `requesting` state.
   */
  setStartOffset({ skippedMs = -Infinity, ...startOffset }: StartOffset): void {
    const number = Math.max(this.window.next, Math.min(startOffset.number, this.window.end));
    this.startOffset = { ...startOffset, number, skippedMs: number > 1 ? skippedMs : undefined };
    if (number > 1)
      this.timestamps.noteSkipped(skippedMs > -Infinity ? skippedMs : this.timestamps.lastMs);
    for (const old of this.window.buffered) {
      if (old >= number) break;
      const event = this.#events.get(old);
      if (event !== undefined) event.isSkipped = true;
      this.#events.delete(old);
    }
    this.window.skipTo(number);
  }

  /** Requests the start offset again if a skipped session turns out to have events up to `end`. */
  reopenIfSkipped(end: number): void {
    if (this.state === "skipped" && end > this.window.end)
      this.startOffset = { state: "requesting" };
  }

  /**
   * Switches to normal in-order delivery (`following`), unless the start offset is still unknown.
   */
  markFollowing(): void {
    const { startOffset } = this;
    if (startOffset.state !== "requesting")
      this.startOffset = { ...startOffset, state: "following" };
  }

  /**
   * Records in which cluster and at what time the session started. A session in the state
   * `timed-out` or `skipped` cannot be reported to peers without these two facts. Once it has
   * them, it enters the normal `following` state.
   */
  setOrigin(cluster: number, beganMs: number): void {
    this.timestamps.originCluster = cluster;
    this.timestamps.beganMs = beganMs;
    if (this.state === "timed-out" || this.state === "skipped") this.markFollowing();
  }

  /** Builds the session report for a peer that joined at `sinceMs`. */
  report(sinceMs: number, nowMs: number): SessionReport {
    const { startOffset, timestamps, window } = this;
    const { proposedOffset, mayBeTooHigh, skippedMs } = timestamps.proposeStartOffset(
      sinceMs,
      window,
    );
    return {
      id: this.id,
      originCluster: timestamps.originCluster,
      proposedOffset,
      first: startOffset.state === "requesting" ? 1 : startOffset.number,
      next: window.next,
      end: window.end,
      goneBelow: this.#goneBelow,
      beganAgeMs: nowMs - timestamps.beganMs,
      lastAgeMs: nowMs - timestamps.lastMs,
      lastTime: timestamps.lastTime,
      hasUncountedLoss: mayBeTooHigh,
      skippedAgeMs: nowMs - skippedMs,
    };
  }

  /**
   * Resets every timestamp later than `afterMs` to the current time, so that those events count as
   * newly sent. Returns the affected events. Used only for this member's own session.
   */
  restamp(afterMs: number, nowMs: number): readonly LoggedEvent[] {
    const events = [...this.#events.values()].filter(({ receivedMs }) => receivedMs > afterMs);
    for (const event of events) event.receivedMs = nowMs;
    if (this.timestamps.beganMs > afterMs) this.timestamps.beganMs = nowMs;
    if (this.timestamps.lastMs > afterMs) this.timestamps.lastMs = nowMs;
    return events;
  }
}
