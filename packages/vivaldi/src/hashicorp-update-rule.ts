/**
 * The Vivaldi update rule of HashiCorp Serf (`Update` in `coordinate/client.go`): one step per
 * observation, a sliding-window adjustment, and gravity. The order of floating-point operations is
 * the same, so results are bit-identical. The test vectors in `test/vectors` verify this.
 *
 * Source: Dabek, Cox, Kaashoek, Morris, Vivaldi, SIGCOMM 2004; coordinates specification §4, §5.
 */
import { AdjustmentWindow } from "./adjustment-window.ts";
import { type Coordinate, nanosecondsOfSeconds, secondsOfNanoseconds } from "./coordinate.ts";
import { euclideanDistance, type Vector, writeUnitVector } from "./euclidean.ts";
import { RTT_MIN_SECONDS, type UpdateRule } from "./update-rule.ts";
import type { Position } from "./position.ts";
import type { VivaldiOptions } from "./vivaldi-options.ts";

/**
 * The lower bound on the sum of the local and remote error estimates, which avoids division by zero
 * (coordinates specification §1, ε).
 */
const ERROR_SUM_MIN = 1e-6;

export class HashicorpUpdateRule implements UpdateRule {
  readonly #options: VivaldiOptions;
  readonly #position: Position;
  readonly #random: () => number;
  readonly #window: AdjustmentWindow | undefined;
  readonly #direction: Float64Array;
  readonly #origin: Float64Array;

  constructor(options: VivaldiOptions, position: Position, random: () => number) {
    this.#options = options;
    this.#position = position;
    this.#random = random;
    const windowSize = options.adjustmentWindowSize;
    this.#window = windowSize > 0 ? new AdjustmentWindow(windowSize) : undefined;
    this.#direction = new Float64Array(options.dimensionality);
    this.#origin = new Float64Array(options.dimensionality);
  }

  observe(_memberIndex: number, other: Coordinate, rttSeconds: number): void {
    const position = this.#position;
    const { errorGain, errorMax, positionGain } = this.#options;
    const distance = this.#distanceSeconds(other);
    const rtt = Math.max(rttSeconds, RTT_MIN_SECONDS);
    const relativeError = Math.abs(distance - rtt) / rtt;

    const errorSum = Math.max(position.error + other.error, ERROR_SUM_MIN);
    const weight = position.error / errorSum;
    const newError = errorGain * weight * relativeError + position.error * (1 - errorGain * weight);
    position.error = Math.min(newError, errorMax);
    this.#applyForce(positionGain * weight * (rtt - distance), other.vector, other.height);

    if (this.#window !== undefined) {
      position.adjustment = this.#window.observe(rttSeconds - this.#rawDistanceSeconds(other));
    }
    this.#applyGravity();
  }

  /** Does nothing, because this rule keeps no per-member state. */
  forget(_memberIndex: number): void {}

  /**
   * Does nothing. As in HashiCorp Serf, a reset keeps the window of samples from which the
   * adjustment is computed. A NaN or infinite sample therefore causes further resets until it
   * leaves the window.
   */
  handleReset(): void {}

  /**
   * Does nothing. The next observation recomputes the adjustment from the existing samples, and so
   * overwrites the adjustment that was passed to `setCoordinate`.
   */
  handleCoordinateSet(): void {}

  #rawDistanceSeconds(other: Coordinate): number {
    const position = this.#position;
    return euclideanDistance(position.vector, other.vector) + position.height + other.height;
  }

  /** Returns the adjusted distance, truncated to nanoseconds as in HashiCorp Serf. */
  #distanceSeconds(other: Coordinate): number {
    const raw = this.#rawDistanceSeconds(other);
    const adjusted = raw + this.#position.adjustment + other.adjustment;
    return secondsOfNanoseconds(nanosecondsOfSeconds(adjusted > 0 ? adjusted : raw));
  }

  /**
   * Moves the position `force` seconds away from a point, or towards it if `force` is negative
   * (coordinates specification §5).
   */
  #applyForce(force: number, from: Vector, fromHeight: number): void {
    const position = this.#position;
    const direction = this.#direction;
    const distance = writeUnitVector(direction, position.vector, from, this.#random);
    for (let index = 0; index < direction.length; index++) {
      position.vector[index] =
        (position.vector[index] as number) + (direction[index] as number) * force;
    }
    if (distance === 0) return;
    const height = ((position.height + fromHeight) * force) / distance + position.height;
    position.height = Math.max(height, this.#options.heightMinSeconds);
  }

  #applyGravity(): void {
    const { heightMinSeconds, gravityRho } = this.#options;
    const position = this.#position;
    const raw =
      euclideanDistance(this.#origin, position.vector) + heightMinSeconds + position.height;
    const adjusted = raw + position.adjustment;
    const distance = secondsOfNanoseconds(nanosecondsOfSeconds(adjusted > 0 ? adjusted : raw));
    const ratio = distance / gravityRho;
    this.#applyForce(-(ratio * ratio), this.#origin, heightMinSeconds);
  }
}
