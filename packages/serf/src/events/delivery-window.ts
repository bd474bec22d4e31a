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

/** The numbers from `first` to before `end`. */
export interface Gap {
  readonly first: number;
  readonly end: number;
}

/** Two numbers, and the numbers that wait between them. */
export class DeliveryWindow {
  #next: number;
  #end: number;
  readonly #buffered = new SortedNumberQueue();

  constructor(next: number = 1) {
    this.#next = this.#end = next;
  }

  /** The event to deliver next. All earlier ones are delivered, given up, or from before this member's time. */
  get next(): number {
    return this.#next;
  }

  /** All earlier numbers are known to exist. */
  get end(): number {
    return this.#end;
  }

  /** The events that are here but not delivered, in order. */
  get buffered(): Iterable<number> {
    return this.#buffered;
  }

  /** An event has come. @param number - not below `next`, and not waiting yet. */
  add(number: number): void {
    this.#buffered.add(number);
    this.extendTo(number + 1);
  }

  /** The events before this number exist. */
  extendTo(end: number): void {
    this.#end = Math.max(this.#end, end);
  }

  /** Moves past the next event, if that is here. @returns its number. */
  takeNext(): number | undefined {
    if (this.#buffered.lowest !== this.#next) return undefined;
    this.skipTo(this.#next + 1);
    return this.#next - 1;
  }

  /** Gives up the missing events at `next`, but none from this number on. @returns how many. */
  skipGap(before: number): number {
    const count = Math.max(0, Math.min(before, this.#buffered.lowest ?? before) - this.#next);
    this.#next += count;
    return count;
  }

  /** Skips all events before this number, also those that are here. @param number - from `next` to `end`. */
  skipTo(number: number): void {
    this.#next = number;
    this.#buffered.dropBelow(number);
  }

  /** The first gaps before a number, `limit` at most. */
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
