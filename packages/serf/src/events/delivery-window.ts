/**
 * The reorder window of one sender session, similar to a TCP receive window.
 *
 *      1  2  3 │ 4  5  6  7  8 │ 9
 *      done    │ ?  ?  w  w  ? │ not known to exist
 *             next            end
 *
 * Events 6 and 7 are buffered (`w`). Events 4, 5 and 8 are missing and form the *gaps*.
 */
import { SortedNumberQueue } from "../core/sorted-number-queue.ts";

/** A range of missing sequence numbers, from `first` (inclusive) to `end` (exclusive). */
interface Gap {
  readonly first: number;
  readonly end: number;
}

export class DeliveryWindow {
  #next: number;
  #end: number;
  readonly #buffered = new SortedNumberQueue();

  constructor(next: number = 1) {
    this.#next = this.#end = next;
  }

  /** The next sequence number to deliver. All earlier events were delivered or skipped. */
  get next(): number {
    return this.#next;
  }

  /** One past the highest sequence number that is known to exist. */
  get end(): number {
    return this.#end;
  }

  /** The sequence numbers that have been received but not delivered, in ascending order. */
  get buffered(): Iterable<number> {
    return this.#buffered;
  }

  /** Buffers a received event. Its number must be at least `next`, and not already buffered. */
  add(number: number): void {
    this.#buffered.add(number);
    this.extendTo(number + 1);
  }

  /** Records that all sequence numbers below `end` exist. */
  extendTo(end: number): void {
    this.#end = Math.max(this.#end, end);
  }

  /** Removes and returns the next sequence number, if that event is buffered. */
  takeNext(): number | undefined {
    if (this.#buffered.lowest !== this.#next) return undefined;
    this.skipTo(this.#next + 1);
    return this.#next - 1;
  }

  /**
   * Skips the missing events at the start of the window, and returns their count. Stops at the
   * first buffered event or at the sequence number `before`, whichever is lower.
   */
  skipGap(before: number): number {
    const count = Math.max(0, Math.min(before, this.#buffered.lowest ?? before) - this.#next);
    this.#next += count;
    return count;
  }

  /** Advances `next` to `number` (at most `end`), and discards any buffered events below it. */
  skipTo(number: number): void {
    this.#next = number;
    this.#buffered.dropBelow(number);
  }

  /** Returns up to `limit` gaps below `end`, lowest first. */
  gaps(end: number, limit: number): readonly Gap[] {
    const gaps: Gap[] = [];
    let first = this.#next;
    for (const number of this.#buffered) {
      if (number >= end || gaps.length >= limit) break;
      if (number > first) gaps.push({ first, end: number });
      first = number + 1;
    }
    if (first < end && gaps.length < limit) gaps.push({ first, end });
    return gaps;
  }
}
