/**
 * SWIM's randomised round-robin selection of probe targets.
 *
 * Each pass probes every member exactly once, so a failed member is probed within two passes. The
 * order comes from an incremental Fisher–Yates shuffle. This avoids shuffling a large table all at
 * once, and gives a new member a random position in the rest of the pass.
 *
 * Source: SWIM (Das, Gupta, Motivala 2002) §4.3; behaviour specification §1, §5.1, §5.2.
 */
import { randomIndex } from "../core/random-choice.ts";

/**
 * Chooses the next member to probe. It holds a permutation of the member table's row numbers, so it
 * must be updated whenever a row is added or removed.
 */
export class ProbeOrder {
  readonly #random: () => number;
  /**
   * The row numbers in probe order. Those before `#position` have already been probed in this pass.
   */
  readonly #order: number[] = [];
  /** Maps each row number to its index in `#order`. */
  readonly #indexOfRow: number[] = [];
  #size = 0;
  #position = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  get size(): number {
    return this.#size;
  }

  /** The number of members visited in the current pass. */
  get position(): number {
    return this.#position;
  }

  /**
   * Adds the row that is being appended to the member table. Its row number is the current `size`.
   */
  add(): void {
    this.#put(this.#size, this.#size);
    this.#size += 1;
  }

  /** Removes a row and renumbers the last row to replace it, mirroring `MemberTable.remove`. */
  remove(row: number): void {
    let index = this.#indexOfRow[row] ?? 0;
    if (index < this.#position) {
      // The removed row leaves a gap in the already probed part of `#order`. Fill it with the most
      // recently probed row. The gap is then at the start of the unprobed part.
      this.#position -= 1;
      this.#put(index, this.#order[this.#position] ?? 0);
      index = this.#position;
    }
    const last = this.#size - 1;
    // Fill the gap with the last entry, unless the gap is already at the end.
    if (index !== last) this.#put(index, this.#order[last] ?? 0);
    this.#size = last;
    if (row !== last) this.#put(this.#indexOfRow[last] ?? 0, row);
  }

  /**
   * Returns the next row to probe, or `undefined` if no row is eligible.
   *
   * Deviation: memberlist stops after n candidates, so in a cluster of two or three members it
   * sometimes skips a probe. This method always finds a target if one exists.
   */
  next(isEligible: (row: number) => boolean): number | undefined {
    // Twice the table size is enough steps to finish this pass and the whole next pass, so every
    // row is checked at least once.
    for (let checked = 0; checked < 2 * this.#size; checked += 1) {
      if (this.#position >= this.#size) this.#position = 0;
      const chosen = this.#position + randomIndex(this.#random, this.#size - this.#position);
      const row = this.#order[chosen] ?? 0;
      this.#put(chosen, this.#order[this.#position] ?? 0);
      this.#put(this.#position, row);
      this.#position += 1;
      if (isEligible(row)) return row;
    }
    return undefined;
  }

  #put(index: number, row: number): void {
    this.#order[index] = row;
    this.#indexOfRow[row] = index;
  }
}
