/**
 * Notices user events that this member has missed, and fetches them with an exchange of state.
 *
 * Each event takes the next Lamport time. So if an event skips a time, there is an earlier one that has not arrived
 * here. Usually gossip brings it a moment later. Events that share their time with another are not noticed.
 *
 * Deviation: the reference waits for the next regular exchange, up to 30 s in a small cluster and minutes in a
 * large one.
 */
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";

/** Gossip gets this many rounds to fill a gap. */
const PATIENCE_ROUNDS = 8;

/** Whether a time from `first` to before `end` has no event, although one would be accepted. */
type HasGap = (first: LamportTime, end: LamportTime) => boolean;

/** Watches the times of the events that gossip brings to one member. */
export class EventGaps {
  readonly #context: SerfContext;
  readonly #hasGap: HasGap;
  /** The time of the last event that skipped some. */
  #end: LamportTime = 0n;
  #isWatching = false;

  constructor(context: SerfContext, hasGap: HasGap) {
    this.#context = context;
    this.#hasGap = hasGap;
  }

  /** @param expected - the time of the event clock before this event came. */
  note(expected: LamportTime, lamportTime: LamportTime, nowMs: number): void {
    if (lamportTime <= expected) return;
    this.#end = lamportTime;
    if (!this.#isWatching) this.#watch(expected, lamportTime, nowMs);
  }

  #watch(first: LamportTime, end: LamportTime, nowMs: number): void {
    const { options, swim, timers } = this.#context;
    this.#isWatching = true;
    timers.set(nowMs + PATIENCE_ROUNDS * options.swim.gossipIntervalMs, (dueMs) => {
      this.#isWatching = false;
      if (this.#hasGap(first, end)) swim.requestRepair(dueMs);
      if (this.#end > end) this.#watch(end, this.#end, dueMs);
    });
  }
}
