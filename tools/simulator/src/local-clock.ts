/** Simulates clock skew and drift for one member. */

/** A monotonic clock derived from virtual time, with a configurable offset and rate. */
export class LocalClock {
  #baseVirtualMs = 0;
  #baseLocalMs: number;
  #rate = 1;
  #lastMs = 0;

  /** @param offsetMs - the clock's reading at the start of the simulation. */
  constructor(offsetMs: number = 0) {
    this.#baseLocalMs = offsetMs;
  }

  /** Converts virtual time to local time in ms. The result never decreases. */
  read(virtualMs: number): number {
    const localMs = this.#baseLocalMs + (virtualMs - this.#baseVirtualMs) * this.#rate;
    if (localMs > this.#lastMs) this.#lastMs = localMs;
    return this.#lastMs;
  }

  /**
   * Converts virtual time to local time, but returns at least `localMs`. Pass a timer's deadline as
   * `localMs`, so that a rounding error cannot make the timer appear to fire early.
   */
  readAtLeast(virtualMs: number, localMs: number): number {
    if (localMs > this.#lastMs) this.#lastMs = localMs;
    return this.read(virtualMs);
  }

  /** The virtual time at which this clock will show `localMs`. */
  virtualMs(localMs: number): number {
    return this.#baseVirtualMs + (localMs - this.#baseLocalMs) / this.#rate;
  }

  /**
   * Changes the clock's rate from `virtualMs` onwards.
   *
   * @param rate - local milliseconds per virtual millisecond, above 0.
   */
  drift(virtualMs: number, rate: number): void {
    this.#baseLocalMs = this.read(virtualMs);
    this.#baseVirtualMs = virtualMs;
    this.#rate = rate;
  }
}
