/**
 * The typical RTT of this member: an approximate moving median, stored as one number. It limits how far one
 * sample can move the member. So a wrong RTT of ten seconds has little effect on a member whose other RTTs
 * are short.
 *
 * A longer sample raises the number by a fixed ratio, a shorter one lowers it. So all samples have the same
 * weight. A mean would change too much after a single delayed ack.
 */
export class MedianRttEstimator {
  #seconds = 0;
  #sampleCount = 0;

  /** 0 before the first sample. */
  get seconds(): number {
    return this.#seconds;
  }

  /** @param rttSeconds - positive. */
  observe(rttSeconds: number): void {
    this.#sampleCount++;
    if (this.#sampleCount === 1) {
      this.#seconds = rttSeconds;
      return;
    }
    const before = this.#seconds;
    const next =
      this.#sampleCount <= EARLY_SAMPLES
        ? Math.min(Math.max(rttSeconds, before / 2), before * 2)
        : before * (rttSeconds > before ? 1 + RATIO : 1 - RATIO);
    this.#seconds = Math.max(next, MIN_SECONDS);
  }
}

/**
 * Each of the first samples may double or halve the number. The very first may come from the same rack, while most
 * members are a hundred times as far away.
 */
const EARLY_SAMPLES = 16;

/** With this ratio, about twelve longer samples double the number. */
const RATIO = 1 / 16;

/** The least value, a microsecond. Shorter times are only noise of the timer. */
const MIN_SECONDS = 1e-6;
