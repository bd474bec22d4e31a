/**
 * How much news arrives at the moment.
 *
 * When many members join at once, there is news about each. If each piece were sent at once, it would need
 * its own packet to every target. If they wait a little, many share one packet.
 */

/** After this time a piece of news counts half, by default. */
const HALF_LIFE_MS = 500;

/** Counts news. Older news counts less. */
export class NewsRate {
  readonly #limit: number;
  readonly #halfLifeMs: number;
  #amount = 0;
  #heardMs = 0;
  #highMs = -Infinity;

  /** @param limit - the rate is high while `amount` is above this. */
  constructor(limit: number, halfLifeMs: number = HALF_LIFE_MS) {
    this.#halfLifeMs = halfLifeMs;
    this.#limit = limit;
  }

  /** Counts new news. */
  note(nowMs: number, count: number = 1): void {
    this.#amount = this.amount(nowMs) + count;
    this.#heardMs = nowMs;
    if (this.#amount > this.#limit) this.#highMs = nowMs;
  }

  /** When news last arrived at a high rate; -Infinity if never. */
  get highMs(): number {
    return this.#highMs;
  }

  /** Whether the rate is high. */
  isHigh(nowMs: number): boolean {
    return this.amount(nowMs) > this.#limit;
  }

  /** How much news arrived recently. At a steady rate this is the news of 1.44 half-lives. */
  amount(nowMs: number): number {
    // Mostly it is asked right after `note`.
    if (nowMs === this.#heardMs) return this.#amount;
    return this.#amount * 2 ** ((this.#heardMs - nowMs) / this.#halfLifeMs);
  }
}
