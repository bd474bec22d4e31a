/** Measures a rate: it counts what happens, and what is older counts less. To limit a rate, use a `TokenBucket`. */
export class RateMeter {
  readonly #halfLifeMs: number;
  #amount = 0;
  #notedMs = 0;

  /** @param halfLifeMs - after this time an occurrence counts half. */
  constructor(halfLifeMs: number) {
    this.#halfLifeMs = halfLifeMs;
  }

  note(nowMs: number, count: number = 1): void {
    this.#amount = this.amount(nowMs) + count;
    this.#notedMs = nowMs;
  }

  /** How much has happened recently. At a steady rate this is what happens in 1.44 half-lives. */
  amount(nowMs: number): number {
    // Mostly it is asked right after `note`.
    if (nowMs === this.#notedMs) return this.#amount;
    return this.#amount * 2 ** ((this.#notedMs - nowMs) / this.#halfLifeMs);
  }
}
