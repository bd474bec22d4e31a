/**
 * The proof of deaths whose rows are gone: the name of each reaped member, and the incarnation with which it ended.
 *
 * A member that was away still lists the dead as alive, and says so when it is back. Only the incarnation tells
 * this from a real return.
 *
 * Deviation: the reference forgets the incarnation with the row, and then believes any claim.
 */

/** How many deaths are remembered; the latest ones. Each takes about 100 bytes besides its name. */
export const TOMBSTONE_LIMIT = 16_384;

interface Tombstone {
  readonly incarnation: number;
  readonly untilMs: number;
}

/** Members that died or left, and were removed from the table. */
export class Tombstones {
  /** By name, the oldest first. */
  readonly #byName = new Map<string, Tombstone>();

  get size(): number {
    return this.#byName.size;
  }

  /** A claim that this member lives needs a greater incarnation. 0 if no death is remembered. */
  incarnation(name: string): number {
    return this.#byName.get(name)?.incarnation ?? 0;
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  /** @param death.untilMs - not before that of any earlier call. */
  remember(name: string, tombstone: Tombstone): void {
    this.#byName.set(name, tombstone);
    if (this.#byName.size <= TOMBSTONE_LIMIT) return;
    const [oldest = ""] = this.#byName.keys();
    this.#byName.delete(oldest);
  }

  /** The member is alive again. */
  forget(name: string): void {
    this.#byName.delete(name);
  }

  expire(nowMs: number): void {
    for (const [name, { untilMs }] of this.#byName) {
      if (untilMs > nowMs) return;
      this.#byName.delete(name);
    }
  }
}
