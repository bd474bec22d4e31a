/** Measures a rate with an exponentially decaying counter. To limit a rate, use `TokenBucket`. */
export class RateMeter {
  readonly #halfLifeMs: number;
  #amount = 0;
  #notedMs = 0;

  /** @param halfLifeMs - the time in which the count decays by half. */
  constructor(halfLifeMs: number) {
    this.#halfLifeMs = halfLifeMs;
  }

  note(nowMs: number, count: number = 1): void {
    this.#amount = this.amount(nowMs) + count;
    this.#notedMs = nowMs;
  }

  /**
   * Returns the decayed count. Under steady load, this equals rate × half-life / ln 2, which is the
   * number of occurrences in 1.44 half-lives.
   */
  amount(nowMs: number): number {
    // Fast path: most reads come directly after `note`.
    if (nowMs === this.#notedMs) return this.#amount;
    return this.#amount * 2 ** ((this.#notedMs - nowMs) / this.#halfLifeMs);
  }
}
