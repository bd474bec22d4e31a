/**
 * This member's own incarnation. No other member may raise it.
 *
 * Deviation: the reference counts modulo 2³². After one accusation with incarnation 4294967295 the next
 * one is 0, and no member ever accepts its claims again. Here the counter stops at the end, and an
 * accusation with the last incarnation does not change it.
 *
 * Source: behaviour specification §2, §19.1.
 */

/** The greatest incarnation. Nobody could refute a claim that has it. */
export const MAX_INCARNATION = 0xffff_ffff;

/**
 * A restarted member counts from 0 again, so an accusation far ahead of its counter may be genuine. Refuting any
 * accusation below this bound still leaves half of the range.
 */
export const ALWAYS_REFUTED_BELOW = 0x8000_0000;

/** Counts the incarnations of this member. */
export class Incarnation {
  #current = 0;

  get current(): number {
    return this.#current;
  }

  /** Raises the incarnation by one, for an announcement of our own. */
  advance(): number {
    this.#current = Math.min(this.#current + 1, MAX_INCARNATION);
    return this.#current;
  }

  /**
   * Raises the incarnation above that of an accusation.
   *
   * @returns `undefined` if there is no greater one.
   */
  refute(accused: number): number | undefined {
    if (accused >= MAX_INCARNATION) return undefined;
    this.#current = Math.min(Math.max(this.#current + 1, accused + 1), MAX_INCARNATION);
    return this.#current;
  }
}
