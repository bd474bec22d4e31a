/**
 * The Lamport times that this member has seen skipped, and for which no user event has arrived yet.
 *
 * Each event takes the next time. So if an event or the clock of another member skips a time, an event is
 * probably on its way, or was lost. That is a hint and no proof, in both directions: a member that restarts from
 * a snapshot brings a later clock without events, and of two events with the same time one may be missing.
 *
 * A gap is *confirmed* if it ends at an event that we had to fetch from another member. That member's history
 * reaches back to the gap, so the earlier times were in use too.
 */
import type { LamportTime } from "../serf-event.ts";
import type { TimeRange } from "../wire/repair-codec.ts";

/** The most open gaps. Beyond it the oldest are given up early. */
export const GAP_LIMIT = 4_096;

/** Times without an event. */
export interface Gap extends TimeRange {
  /** When we first knew of a later time. */
  readonly sinceMs: number;
  readonly isConfirmed: boolean;
}

/** The gaps of one member. */
export class EventGaps {
  /** In the order of their times, which is also that of `sinceMs`. */
  #gaps: Gap[] = [];
  /** Every earlier time has an event, is in a gap, or is not expected. A clock begins at 1. */
  #nextTime: LamportTime = 1n;

  /** Oldest first. */
  get open(): readonly Gap[] {
    return this.#gaps;
  }

  /** Another member has used all times before `clockTime`, or knows that they were used. */
  noteClock(clockTime: LamportTime, nowMs: number): void {
    if (clockTime <= this.#nextTime) return;
    const last = clockTime - 1n;
    this.#gaps.push({ first: this.#nextTime, last, sinceMs: nowMs, isConfirmed: false });
    this.#nextTime = clockTime;
  }

  /** A new event has arrived. @returns whether its time was expected; if not, it may share it with another. */
  noteEvent(time: LamportTime, way: "gossip" | "fetched", nowMs: number): boolean {
    if (time === this.#nextTime) {
      this.#nextTime += 1n;
      return true;
    }
    this.noteClock(time + 1n, nowMs);
    const index = this.#countUpTo(time) - 1;
    const gap = this.#gaps[index];
    if (gap === undefined || gap.last < time) return false;
    const before = { ...gap, last: time - 1n, isConfirmed: gap.isConfirmed || way === "fetched" };
    const parts = [before, { ...gap, first: time + 1n }];
    this.#gaps.splice(index, 1, ...parts.filter(({ first, last }) => first <= last));
    return true;
  }

  /** No event before this time is expected. */
  skipTo(time: LamportTime): void {
    if (time > this.#nextTime) this.#nextTime = time;
    this.#gaps = this.#gaps
      .filter(({ last }) => last >= time)
      .map((gap) => (gap.first < time ? { ...gap, first: time } : gap));
  }

  /** Since when the youngest gap before this time is open; -Infinity if there is none. O(log n). */
  youngestBeforeMs(time: LamportTime): number {
    return this.#gaps[this.#countUpTo(time) - 1]?.sinceMs ?? -Infinity;
  }

  /** Removes the gaps that were open at this moment already, and those beyond the limit. */
  takeOlder(sinceMs: number): readonly Gap[] {
    let count = Math.max(0, this.#gaps.length - GAP_LIMIT);
    while ((this.#gaps[count]?.sinceMs ?? Infinity) <= sinceMs) count += 1;
    return this.#gaps.splice(0, count);
  }

  /** How many gaps begin at this time or before. */
  #countUpTo(time: LamportTime): number {
    let [low, high] = [0, this.#gaps.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#gaps[middle]?.first ?? time) <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
