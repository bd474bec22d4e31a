/**
 * Computes a coordinate's adjustment term, which corrects for latency that a Euclidean model cannot
 * represent. The adjustment is half the mean residual (measured RTT minus unadjusted distance) over
 * a sliding window of samples from all peers. The counterpart in HashiCorp Serf is
 * `updateAdjustment` in `coordinate/client.go`.
 *
 * Source: Lee, Zhang, Sahu, Saha, On Suitability of Euclidean Embedding for Host-based
 * Network Coordinate Systems, ToN 18(1), 2010; coordinates specification §4 step 4.
 */
export class AdjustmentWindow {
  readonly #residuals: Float64Array;
  #next = 0;

  /** @param size - the window size, at least 1. The window is initially filled with zeros. */
  constructor(size: number) {
    this.#residuals = new Float64Array(size);
  }

  /**
   * Adds a residual (measured RTT minus raw distance) and returns the new adjustment. The
   * adjustment ramps up over the first `size` samples.
   */
  observe(residualSeconds: number): number {
    this.#residuals[this.#next] = residualSeconds;
    this.#next = (this.#next + 1) % this.#residuals.length;
    // Recompute the sum in index order, to match HashiCorp Serf's floating-point result exactly.
    let sum = 0;
    for (let index = 0; index < this.#residuals.length; index++) {
      sum += this.#residuals[index] as number;
    }
    return sum / (2 * this.#residuals.length);
  }
}
