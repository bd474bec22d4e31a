/**
 * Which member is probed next: round robin in random order.
 *
 * Every member is probed exactly once per round. So a failed member is pinged within two rounds (SWIM
 * §4.3). Each step of the round chooses one of the remaining members (a Fisher–Yates shuffle, one step at a
 * time). So no round starts with a shuffle of ten thousand rows, and a member that joins gets a random
 * place among those that remain.
 *
 * Source: SWIM (Das, Gupta, Motivala 2002) §4.3; behaviour specification §1, §5.1, §5.2.
 */
import { randomIndex } from "../core/random-choice.ts";

/** The order of the row numbers 0 … n − 1. It must be updated together with the member table. */
export class ProbeOrder {
  readonly #random: () => number;
  /** `order[0 … position)` were probed in this round, the others were not. */
  readonly #order: number[] = [];
  /** The index in `order` of each row. */
  readonly #indexOfRow: number[] = [];
  #size = 0;
  #position = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  get size(): number {
    return this.#size;
  }

  /** How many members were probed in this round. */
  get position(): number {
    return this.#position;
  }

  /** Appends the row numbered `size`. */
  add(): void {
    this.#put(this.#size, this.#size);
    this.#size += 1;
  }

  /** Removes a row. The last row gets its number, as in `MemberTable.remove`. */
  remove(row: number): void {
    let index = this.#indexOfRow[row] ?? 0;
    if (index < this.#position) {
      // Fill the gap with the row that was probed last. The new gap is then the first place of the others.
      this.#position -= 1;
      this.#put(index, this.#order[this.#position] ?? 0);
      index = this.#position;
    }
    const last = this.#size - 1;
    // If the gap is the last place, there is nothing to move.
    if (index !== last) this.#put(index, this.#order[last] ?? 0);
    this.#size = last;
    if (row !== last) this.#put(this.#indexOfRow[last] ?? 0, row);
  }

  /**
   * @param wanted - whether to probe a row.
   * @returns the next such row, or `undefined` if there is none.
   *
   * Deviation: the reference checks only as many rows as there are. In a cluster of two or three members it
   * may then find none, and skip a probe. Here there is a probe in every period.
   */
  next(wanted: (row: number) => boolean): number | undefined {
    // Check the rest of this round and a whole next one. They contain every row.
    for (let checked = 0; checked < 2 * this.#size; checked += 1) {
      if (this.#position >= this.#size) this.#position = 0;
      const chosen = this.#position + randomIndex(this.#random, this.#size - this.#position);
      const row = this.#order[chosen] ?? 0;
      this.#put(chosen, this.#order[this.#position] ?? 0);
      this.#put(this.#position, row);
      this.#position += 1;
      if (wanted(row)) return row;
    }
    return undefined;
  }

  #put(index: number, row: number): void {
    this.#order[index] = row;
    this.#indexOfRow[row] = index;
  }
}
