/** Tracks when members or services next need to be re-evaluated. */

/** A set of deadlines, with at most one per name. */
export class Deadlines {
  readonly #byName = new Map<string, number>();
  #nextMs = Infinity;

  /**
   * A lower bound on the earliest deadline. It can be earlier than any actual deadline after one is
   * postponed or removed.
   */
  get nextMs(): number {
    return this.#byName.size === 0 ? Infinity : this.#nextMs;
  }

  /** Sets the deadline for a name. `Infinity` removes the deadline. */
  set(name: string, atMs: number): void {
    this.#nextMs = Math.min(this.nextMs, atMs);
    if (atMs === Infinity) this.#byName.delete(name);
    else this.#byName.set(name, atMs);
  }

  /** Removes the expired deadlines and returns their names. */
  take(nowMs: number): readonly string[] {
    const due: string[] = [];
    this.#nextMs = Infinity;
    for (const [name, atMs] of this.#byName) {
      if (atMs <= nowMs) due.push(name);
      else this.#nextMs = Math.min(this.#nextMs, atMs);
    }
    for (const name of due) this.#byName.delete(name);
    return due;
  }
}
