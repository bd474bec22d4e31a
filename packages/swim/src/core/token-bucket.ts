/** Limits a rate: on average `perSecond` per second, and at most as many at once. @internal */
export class TokenBucket {
  readonly #perSecond: number;
  #tokens: number;
  #refilledMs: number | undefined;

  /** @param perSecond - 0 or more. */
  constructor(perSecond: number) {
    this.#perSecond = perSecond;
    this.#tokens = perSecond;
  }

  /** @returns whether one more is allowed now. */
  take(nowMs: number): boolean {
    const passedMs = Math.max(0, nowMs - (this.#refilledMs ?? nowMs));
    this.#tokens = Math.min(this.#perSecond, this.#tokens + (passedMs * this.#perSecond) / 1_000);
    this.#refilledMs = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }
}
