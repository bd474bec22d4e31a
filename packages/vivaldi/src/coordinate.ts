/**
 * Vivaldi network coordinates and the distance function that estimates the RTT between them. The
 * counterpart in HashiCorp Serf is `coordinate/coordinate.go`.
 */
import { euclideanDistance, isFiniteVector } from "./euclidean.ts";

/**
 * A member's position in latency space.
 *
 * All fields except `error` are in **seconds**. Serf encodes a coordinate as a map with the keys
 * `Adjustment`, `Error`, `Height` and `Vec` (coordinates specification §2), and accepts only 8
 * dimensions.
 */
export interface Coordinate {
  /**
   * The Euclidean component in seconds, which models the network core. All members use the same
   * dimensionality.
   */
  readonly vector: readonly number[];
  /**
   * The estimated relative error of this coordinate. 0 means exact, and 1.5 (the default initial
   * value) means that nothing is known yet.
   */
  readonly error: number;
  /**
   * A correction for non-Euclidean effects, in seconds. It is added to every distance and may be
   * negative.
   */
  readonly adjustment: number;
  /** The latency of the member's access link in seconds, which is added to every distance. */
  readonly height: number;
}

/**
 * The estimated round-trip time between two members, in seconds.
 *
 *     raw = ‖a.vector − b.vector‖ + a.height + b.height
 *     rtt = raw + a.adjustment + b.adjustment, or just raw if this sum is zero or negative
 *
 * The result is symmetric, and is truncated to nanoseconds to match HashiCorp Serf. A coordinate's
 * distance to itself is not 0, because both heights are still added.
 *
 * Source: coordinates specification §3.
 *
 * @throws {RangeError} if the vectors differ in length. Check coordinates from peers with {@link
 *   areCompatible} first.
 *
 * @example
 * const a = { vector: [0.003, 0], error: 0.1, adjustment: 0, height: 0.001 };
 * const b = { vector: [0, 0.004], error: 0.1, adjustment: 0, height: 0.002 };
 * estimatedRttSeconds(a, b); // => 0.008
 */
export function estimatedRttSeconds(a: Coordinate, b: Coordinate): number {
  return secondsOfNanoseconds(estimatedRttNanoseconds(a, b));
}

/**
 * Like {@link estimatedRttSeconds}, but in whole nanoseconds, the unit in which HashiCorp Serf
 * sorts members.
 */
export function estimatedRttNanoseconds(a: Coordinate, b: Coordinate): number {
  return nanosecondsOfSeconds(adjustedDistanceSeconds(a, b));
}

/**
 * Returns the distance between two coordinates in seconds, without their adjustments.
 * @throws {RangeError} if the vectors differ in length.
 */
export function rawDistanceSeconds(a: Coordinate, b: Coordinate): number {
  if (!areCompatible(a, b)) {
    throw new RangeError(
      isList(a?.vector) && isList(b?.vector)
        ? `cannot compute the distance between coordinates of ${a.vector.length} and ` +
            `${b.vector.length} dimensions: all members must use the same dimensionality`
        : "a coordinate must have a vector: parse the peer's JSON and validate it with isCoordinate",
    );
  }
  return euclideanDistance(a.vector, b.vector) + a.height + b.height;
}

/** Returns the distance including adjustments, without truncating it to nanoseconds. */
function adjustedDistanceSeconds(a: Coordinate, b: Coordinate): number {
  const raw = rawDistanceSeconds(a, b);
  const adjusted = raw + a.adjustment + b.adjustment;
  return adjusted > 0 ? adjusted : raw;
}

/**
 * Checks whether two coordinates have the same dimensionality, so that their distance is defined
 * (coordinates specification §2).
 */
export function areCompatible(a: Coordinate, b: Coordinate): boolean {
  return isList(a?.vector) && isList(b?.vector) && a.vector.length === b.vector.length;
}

/**
 * Checks that no component of a coordinate is NaN or infinite. This is the only check that
 * HashiCorp Serf makes (coordinates specification §2).
 */
export function isFiniteCoordinate(coordinate: Coordinate): boolean {
  return (
    isList(coordinate?.vector) &&
    isFiniteVector(coordinate.vector) &&
    Number.isFinite(coordinate.error) &&
    Number.isFinite(coordinate.adjustment) &&
    Number.isFinite(coordinate.height)
  );
}

/** Checks for an array or typed array at runtime, since JSON from a peer can have any shape. */
export function isList(value: unknown): boolean {
  return Array.isArray(value) || ArrayBuffer.isView(value);
}

/** The limit of Go's 64-bit `time.Duration`, in nanoseconds. */
const DURATION_MAX_NS = 2 ** 63;

/**
 * Converts seconds to nanoseconds, truncating towards zero.
 *
 * Deviation: the result saturates at ±292 years, where HashiCorp Serf overflows.
 */
export function nanosecondsOfSeconds(seconds: number): number {
  const nanoseconds = Math.trunc(seconds * 1e9);
  return Math.min(DURATION_MAX_NS, Math.max(-DURATION_MAX_NS, nanoseconds));
}

/**
 * Converts nanoseconds to seconds. Whole and fractional seconds are converted separately, as in
 * Go's `Duration.Seconds`, because a single division could differ from Go's result in the last bit.
 */
export function secondsOfNanoseconds(nanoseconds: number): number {
  if (nanoseconds < 1e9 && nanoseconds > -1e9) return nanoseconds / 1e9;
  const fraction = nanoseconds % 1e9;
  return (nanoseconds - fraction) / 1e9 + fraction / 1e9;
}
