/**
 * The local member's incarnation number, which only the member itself may increase.
 *
 * Deviation: memberlist's counter wraps at 2³². A single accusation with incarnation 4294967295
 * resets it to 0, after which peers ignore all of the member's claims. This counter saturates
 * instead, and ignores accusations that have the maximum incarnation.
 *
 * Source: behaviour specification §2, §19.1.
 */

/** The maximum incarnation. A claim with this incarnation cannot be refuted. */
export const MAX_INCARNATION = 0xffff_ffff;

/**
 * The local member refutes every accusation against it whose incarnation is below this bound,
 * however far that is ahead of its own incarnation. A large gap can be genuine: a restart resets
 * the member's incarnation to 0, while peers still remember the old value.
 *
 * The bound is half of the 32-bit range, which leaves the other half for later refutations.
 */
export const ALWAYS_REFUTED_BELOW = 0x8000_0000;

export class Incarnation {
  #current = 0;

  get current(): number {
    return this.#current;
  }

  /** Increments the incarnation for a new alive message. */
  advance(): number {
    this.#current = Math.min(this.#current + 1, MAX_INCARNATION);
    return this.#current;
  }

  /**
   * Raises the incarnation above that of an accusation.
   *
   * @returns the new incarnation, or `undefined` if the accusation has the maximum incarnation.
   */
  refute(accused: number): number | undefined {
    if (accused >= MAX_INCARNATION) return undefined;
    this.#current = Math.min(Math.max(this.#current + 1, accused + 1), MAX_INCARNATION);
    return this.#current;
  }
}
