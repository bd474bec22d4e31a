/**
 * The default way to move a position. It makes the same kind of step as the reference, and then uses some
 * recent samples again. Members measure only about one RTT per second, so it is worth using each sample
 * several times. With sixteen such *replays* a member is as accurate after 100 samples as the reference
 * after about 300.
 *
 * Deviation: coordinates have the same meaning as in the reference, but a member moves differently:
 *
 * - It moves less as its error becomes smaller.
 * - A step changes vector and height in fixed shares, along the gradient of the distance. In the reference,
 *   the height changes in proportion to itself.
 * - The typical RTT of the member limits each step.
 * - The adjustment is calculated from the remembered samples.
 * - Gravity does not change the height.
 *
 * In a cluster in which half of the members move like this, members of the reference become more accurate too
 * (`test/accuracy.sim.long.test.ts`).
 */
import type { Coordinate } from "./coordinate.ts";
import { COINCIDENCE_SECONDS, magnitude, writeRandomDirection } from "./euclidean.ts";
import type { UpdateRule } from "./update-rule.ts";
import { RTT_MIN_SECONDS } from "./update-rule.ts";
import type { Position } from "./position.ts";
import { RecentSamples } from "./recent-samples.ts";
import { MedianRttEstimator } from "./median-rtt-estimator.ts";
import type { RefinementOptions, VivaldiOptions } from "./vivaldi-options.ts";

/**
 * An outlier can always move a member by at least this many typical RTTs, even if its error is small. Its
 * own position may be the wrong one.
 */
const MIN_OUTLIER_RTTS = 0.4;

export class RefinedUpdateRule implements UpdateRule {
  readonly #options: VivaldiOptions;
  readonly #refinement: RefinementOptions;
  readonly #position: Position;
  readonly #random: () => number;
  readonly #samples: RecentSamples;
  readonly #medianRtt = new MedianRttEstimator();
  readonly #direction: Float64Array;
  readonly #errorMin: number;
  #replayCursor = 0;
  /** How many observations there were since the start, the last reset, or since the position was set. */
  #observations = 0;
  /** The adjustment before the first of these observations. */
  #adjustmentBefore = 0;

  constructor(
    options: VivaldiOptions,
    refinement: RefinementOptions,
    position: Position,
    random: () => number,
  ) {
    this.#options = options;
    this.#refinement = refinement;
    this.#position = position;
    this.#random = random;
    this.#samples = new RecentSamples(refinement.memorySize, options.dimensionality);
    this.#direction = new Float64Array(options.dimensionality);
    // Without a defence, only prevent a division by zero, as in the reference.
    this.#errorMin = options.defence?.errorMin ?? 1e-6;
  }

  observe(memberIndex: number, other: Coordinate, rttSeconds: number): void {
    const { errorMax } = this.#options;
    const rtt = Math.max(rttSeconds, RTT_MIN_SECONDS);
    this.#medianRtt.observe(rtt);
    const otherError = Math.min(Math.max(other.error, this.#errorMin), errorMax);
    this.#observations++;
    const slot = this.#samples.hold(memberIndex, other, otherError, rtt);
    this.#applySamples(slot, 1, true);
    this.#samples.expire();
    this.#replay();
    this.#updateAdjustment();
    this.#applyGravity();
  }

  forget(memberIndex: number): void {
    this.#samples.forget(memberIndex);
  }

  handleReset(): void {
    this.#samples.clear();
    this.#replayCursor = 0;
    this.#observations = 0;
    this.#adjustmentBefore = 0;
  }

  handlePlaced(): void {
    this.#observations = 0;
    this.#adjustmentBefore = this.#position.adjustment;
  }

  /** Uses the next remembered samples again. */
  #replay(): void {
    const { count } = this.#samples;
    const replays = Math.min(this.#refinement.replaysPerObservation, count);
    if (replays === 0) return;
    const first = this.#replayCursor + 1 < count ? this.#replayCursor + 1 : 0;
    this.#applySamples(first, replays, false);
    this.#replayCursor = (first + replays - 1) % count;
    const hasWrapped = this.#replayCursor < replays;
    if (hasWrapped) this.#samples.recountResiduals();
  }

  /**
   * Moves vector and height by one step for each of `steps` samples, from slot `first` on. For a fresh
   * sample it first updates the error. Old samples do not change the error, because they say little about
   * the current accuracy.
   *
   * An observation has seventeen steps, so this loop must be fast. Everything that does not change is
   * calculated before it.
   */
  #applySamples(first: number, steps: number, isFresh: boolean): void {
    const position = this.#position;
    const samples = this.#samples;
    const { heightMinSeconds } = this.#options;
    const { forceLimitRtts, outlierFactor, heightShare } = this.#refinement;
    const { vector, error: ownError, adjustment } = position;
    const { values, stride, count } = samples;
    const gain = this.#gain(isFresh);
    if (isFresh) this.#updateError(first);

    // Limit the effect of one sample by the typical RTT. The smaller the error, the smaller is the effect
    // of an outlier. Otherwise many wrong RTTs would move a member away from all others.
    const outlierRtts = outlierFactor * Math.max(position.error, MIN_OUTLIER_RTTS);
    const bound = Math.min(forceLimitRtts, outlierRtts) * this.#medianRtt.seconds;
    const vectorShare = 1 / (1 + heightShare);
    // A local copy is faster than an import, unless the modules are bundled.
    const coincidence = COINCIDENCE_SECONDS;
    let height = position.height;
    let slot = first;
    for (let step = 0; step < steps; step++) {
      const length = samples.lengthFrom(slot, vector);
      const scalars = slot * stride + vector.length;
      const otherHeight = values[scalars] as number;
      const otherError = values[scalars + 2] as number;
      const rtt = values[scalars + 3] as number;
      const raw = length + (height + otherHeight);
      const adjusted = raw + (adjustment + (values[scalars + 1] as number));
      const force = rtt - (adjusted > 0 ? adjusted : raw);
      const clamped = force > bound ? bound : force < -bound ? -bound : force;
      const move = ((gain * ownError) / (ownError + otherError)) * clamped;

      let along = move;
      if (length > coincidence) {
        along = move * vectorShare;
        // Multiply by the reciprocal: the processor can calculate it at the same time as the force.
        samples.moveFrom(slot, vector, along * (1 / length));
        height = Math.max(height + heightShare * along, heightMinSeconds);
      } else {
        this.#moveInRandomDirection(move);
      }
      // The step was along the line between the points, so the new distance needs no second square root.
      // Residuals are limited, because a few outliers would otherwise determine their mean, the adjustment.
      const residual = rtt - otherHeight - (Math.abs(length + along) + height);
      samples.setResidual(slot, residual > bound ? bound : residual < -bound ? -bound : residual);
      slot = slot + 1 < count ? slot + 1 : 0;
    }
    position.height = height;
  }

  /**
   * How far to move: the least gain for a small error, and more for a larger one. It is at most 1, because
   * a longer step would go past the measured distance.
   */
  #gain(isFresh: boolean): number {
    const { replayGain, gainBoost, settledError } = this.#refinement;
    const floor = isFresh ? this.#options.positionGain : replayGain;
    return Math.min(floor + gainBoost * Math.max(this.#position.error - settledError, 0), 1);
  }

  #updateError(slot: number): void {
    const { errorGain, errorMax } = this.#options;
    const { values, stride } = this.#samples;
    const position = this.#position;
    const scalars = slot * stride + position.vector.length;
    const rtt = values[scalars + 3] as number;
    const raw =
      this.#samples.lengthFrom(slot, position.vector) +
      (position.height + (values[scalars] as number));
    const adjusted = raw + (position.adjustment + (values[scalars + 1] as number));
    const relativeError = Math.abs((adjusted > 0 ? adjusted : raw) - rtt) / rtt;

    const share = (errorGain * position.error) / (position.error + (values[scalars + 2] as number));
    const clamped = Math.min(relativeError, this.#refinement.sampleErrorMax);
    const newError = share * clamped + (1 - share) * position.error;
    position.error = Math.min(Math.max(newError, this.#errorMin), errorMax);
  }

  /** Moves only the vector, in a random direction, away from a member at the same point. */
  #moveInRandomDirection(move: number): void {
    const { vector } = this.#position;
    const direction = this.#direction;
    writeRandomDirection(direction, this.#random);
    for (let index = 0; index < vector.length; index++) {
      vector[index] = (vector[index] as number) + move * (direction[index] as number);
    }
  }

  #updateAdjustment(): void {
    if (this.#options.adjustmentWindowSize === 0) return;
    const samples = this.#samples;
    const mean = samples.residualSumSeconds / samples.count;
    // The old adjustment counts less with every observation.
    const trust = this.#observations / (this.#observations + this.#refinement.adjustmentPrior);
    this.#position.adjustment = (mean / 2) * trust + this.#adjustmentBefore * (1 - trust);
  }

  /**
   * Moves towards the origin as in the reference: by (g/ρ)² seconds at g seconds from the origin. This
   * multiplies the vector by 1 − g/ρ². It never goes past the origin.
   */
  #applyGravity(): void {
    const vector = this.#position.vector;
    const length = magnitude(vector);
    const { gravityRho } = this.#options;
    const keep = Math.max(1 - length / (gravityRho * gravityRho), 0);
    for (let index = 0; index < vector.length; index++) {
      vector[index] = (vector[index] as number) * keep;
    }
  }
}
