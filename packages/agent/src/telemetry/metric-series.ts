/**
 * Statistics about the values of one counter or sample.
 *
 * Source: agent specification §12.
 */

/** Summary statistics for one metric. */
export interface MetricSummary {
  readonly count: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
}

/** Running statistics that are updated with each value. */
export class MetricSeries implements MetricSummary {
  count = 0;
  sum = 0;
  min: number = Number.POSITIVE_INFINITY;
  max: number = Number.NEGATIVE_INFINITY;
  /** Sum of the squared values, for the standard deviation. */
  squares = 0;
  /** Time of the last value, in wall-clock milliseconds. */
  lastMs = 0;

  add(value: number, nowMs: number): void {
    this.count += 1;
    this.sum += value;
    this.squares += value * value;
    if (value < this.min) this.min = value;
    if (value > this.max) this.max = value;
    this.lastMs = nowMs;
  }

  /** Adds all values of a later series. */
  merge(other: MetricSeries): void {
    this.count += other.count;
    this.sum += other.sum;
    this.squares += other.squares;
    this.min = Math.min(this.min, other.min);
    this.max = Math.max(this.max, other.max);
    this.lastMs = other.lastMs;
  }
}
