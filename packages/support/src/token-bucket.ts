/** The burst and debt limits of a `TokenBucket`, in tokens. */
export interface BucketBounds {
  /** The capacity of the bucket. Default: one second's worth of tokens. */
  readonly burst?: number;
  /** How far `charge` may take the balance below zero. Default: no limit. */
  readonly debtLimit?: number;
}

/**
 * A token bucket rate limiter. It starts full and refills at `perSecond` tokens per second. A token
 * can represent any unit, such as a datagram, a byte or a millisecond of work.
 *
 * Normally, call `take` before each operation. If the cost varies or is only known afterwards,
 * check `left` before the operation and call `charge` after it.
 */
export class TokenBucket {
  readonly #perSecond: number;
  readonly #burst: number;
  readonly #debtLimit: number;
  /** The token balance at the time `#countedMs`, not including any refill since then. */
  #tokens: number;
  #countedMs = 0;

  /** @param perSecond - the refill rate. Must not be negative. */
  constructor(perSecond: number, { burst = perSecond, debtLimit = Infinity }: BucketBounds = {}) {
    this.#perSecond = perSecond;
    this.#burst = burst;
    this.#debtLimit = debtLimit;
    this.#tokens = burst;
  }

  /** Returns the token balance, which is negative if the bucket is in debt. */
  left(nowMs: number): number {
    const passedMs = Math.max(0, nowMs - this.#countedMs);
    return Math.min(this.#burst, this.#tokens + (passedMs * this.#perSecond) / 1_000);
  }

  /** The time at which a negative balance reaches zero, or `-Infinity` if there is no debt. */
  get paidMs(): number {
    return this.#tokens < 0
      ? this.#countedMs - (1_000 * this.#tokens) / this.#perSecond
      : -Infinity;
  }

  /**
   * Takes one token.
   *
   * @returns false if there is none.
   */
  take(nowMs: number): boolean {
    const isAllowed = this.left(nowMs) >= 1;
    this.charge(isAllowed ? 1 : 0, nowMs);
    return isAllowed;
  }

  /** Deducts `count` tokens, even if the balance becomes negative. */
  charge(count: number, nowMs: number): void {
    this.#tokens = Math.max(-this.#debtLimit, this.left(nowMs) - count);
    this.#countedMs = nowMs;
  }
}
