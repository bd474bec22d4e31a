/**
 * The coordinate of a member: a point in a space in which distances are round-trip times. This file
 * calculates the distance of two coordinates; `coordinate-client.ts` calculates the coordinate itself.
 */
import { euclideanDistance, isFiniteVector } from "./euclidean.ts";

/**
 * Where a member is in latency space.
 *
 * Everything but the error is in **seconds**. On the wire of Serf it is the map
 * `Adjustment, Error, Height, Vec` (coordinates specification §2); members of a Serf
 * cluster accept 8 dimensions only.
 */
export interface Coordinate {
  /**
   * The Euclidean component in seconds, which models the network core. All members use the same
   * dimensionality.
   */
  readonly vector: readonly number[];
  /** The estimated relative error of this coordinate: 0 is exact, 1.5 is unknown. */
  readonly error: number;
  /** Seconds added to every distance, may be negative. Corrects what a Euclidean space cannot express. */
  readonly adjustment: number;
  /** The delay of the member's access link in seconds. Every path to this member has it. */
  readonly height: number;
}

/**
 * The estimated round-trip time between two members, in seconds.
 *
 *     raw = ‖a.vector − b.vector‖ + a.height + b.height
 *     rtt = raw + a.adjustment + b.adjustment, or raw where that is not positive
 *
 * cut to whole nanoseconds, as in the reference, so that both print the same number. It is symmetric. The
 * distance of a coordinate to itself is not 0, because it has the access link twice.
 *
 * Source: coordinates specification §3.
 *
 * @throws {RangeError} if the vectors differ in length: ask {@link areCompatible} first
 *   when a coordinate comes from elsewhere.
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

/** The distance with the adjustments, before it is cut to nanoseconds. */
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

/** Whether this can be a vector. The types promise nothing about what another member has sent as JSON. */
export function isList(value: unknown): boolean {
  return Array.isArray(value) || ArrayBuffer.isView(value);
}

/** The largest whole number of nanoseconds the reference's 64-bit durations hold. */
const DURATION_MAX_NS = 2 ** 63;

/** Cut towards zero. Deviation: beyond ±292 years the reference overflows; here the value stays there. */
export function nanosecondsOfSeconds(seconds: number): number {
  const nanoseconds = Math.trunc(seconds * 1e9);
  return Math.min(DURATION_MAX_NS, Math.max(-DURATION_MAX_NS, nanoseconds));
}

/** Rounded as in the reference, which adds seconds and fraction. A division differs in the last bit. */
export function secondsOfNanoseconds(nanoseconds: number): number {
  if (nanoseconds < 1e9 && nanoseconds > -1e9) return nanoseconds / 1e9;
  const fraction = nanoseconds % 1e9;
  return (nanoseconds - fraction) / 1e9 + fraction / 1e9;
}
