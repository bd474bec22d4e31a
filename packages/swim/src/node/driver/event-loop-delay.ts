/**
 * Measures event loop delay from how late the driver's existing timers fire.
 *
 * A member that is slow itself should not suspect its peers. Lifeguard infers local slowness from
 * missed responses, but a busy event loop can be measured directly.
 *
 * Source: behaviour specification §14 ("measure loop delay").
 */

/**
 * Event loop delay statistics. Each sample is the time, in milliseconds, by which a timer fired
 * late.
 */
export interface LoopDelay {
  readonly lastMs: number;
  /** An exponentially weighted moving average, in which each new sample has a weight of 1/8. */
  readonly meanMs: number;
  /** The maximum delay since startup. */
  readonly maxMs: number;
  /** The number of timers measured so far. */
  readonly sampleCount: number;
}

const EWMA_WEIGHT = 1 / 8;

export class LoopDelayMeter {
  #lastMs = 0;
  #meanMs = 0;
  #maxMs = 0;
  #sampleCount = 0;

  /**
   * Records a sample. Negative delays are clamped to 0, since Node's timers can fire slightly
   * early.
   */
  observe(delayMs: number): void {
    const delay = Math.max(0, delayMs);
    this.#lastMs = delay;
    this.#maxMs = Math.max(this.#maxMs, delay);
    this.#meanMs =
      this.#sampleCount === 0 ? delay : this.#meanMs + (delay - this.#meanMs) * EWMA_WEIGHT;
    this.#sampleCount += 1;
  }

  get stats(): LoopDelay {
    return {
      lastMs: this.#lastMs,
      meanMs: this.#meanMs,
      maxMs: this.#maxMs,
      sampleCount: this.#sampleCount,
    };
  }
}
