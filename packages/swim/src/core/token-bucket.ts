/** How far a `TokenBucket` may be from its average rate, in tokens. */
export interface BucketBounds {
  /** The most tokens that it holds. Default: those of one second. */
  readonly burst?: number;
  /** The most tokens that `charge` leaves to be paid later. Default: no limit. */
  readonly debtLimit?: number;
}

/**
 * Limits a rate. The bucket begins full, and gains `perSecond` tokens each second until it is full again. A token
 * stands for whatever is limited: a datagram, a byte, a millisecond of work.
 *
 * Most users `take` a token before they act. If costs differ, or are known only afterwards, look at what is `left`,
 * act, and `charge` the cost.
 *
 * @internal
 */
export class TokenBucket {
  readonly #perSecond: number;
  readonly #burst: number;
  readonly #debtLimit: number;
  /** The tokens at `#countedMs`. */
  #tokens: number;
  #countedMs = 0;

  /** @param perSecond - 0 or more. */
  constructor(perSecond: number, { burst = perSecond, debtLimit = Infinity }: BucketBounds = {}) {
    this.#perSecond = perSecond;
    this.#burst = burst;
    this.#debtLimit = debtLimit;
    this.#tokens = burst;
  }

  /** How many tokens there are. A debt is negative. */
  left(nowMs: number): number {
    const passedMs = Math.max(0, nowMs - this.#countedMs);
    return Math.min(this.#burst, this.#tokens + (passedMs * this.#perSecond) / 1_000);
  }

  /** From this time on there is no debt. */
  get paidMs(): number {
    return this.#tokens < 0
      ? this.#countedMs - (1_000 * this.#tokens) / this.#perSecond
      : -Infinity;
  }

  /** Takes one token. @returns false if there is none. */
  take(nowMs: number): boolean {
    const isAllowed = this.left(nowMs) >= 1;
    this.charge(isAllowed ? 1 : 0, nowMs);
    return isAllowed;
  }

  /** Takes this many tokens, even if that leaves a debt. */
  charge(count: number, nowMs: number): void {
    this.#tokens = Math.max(-this.#debtLimit, this.left(nowMs) - count);
    this.#countedMs = nowMs;
  }
}
