/**
 * Validates coordinates and RTTs at the API boundary. The update rules assume valid input.
 *
 * Source: coordinates specification §4 step 1 and §10 numbers 1 to 3.
 */
import { type Coordinate, isFiniteCoordinate, isList } from "./coordinate.ts";
import type { RejectionReason } from "./errors.ts";
import { magnitude } from "./euclidean.ts";
import {
  defaultVivaldiOptions,
  type VivaldiOptionsInput,
  withDefaults,
} from "./vivaldi-options.ts";

/** The maximum accepted RTT, inclusive (coordinates specification §4). */
const RTT_MAX_SECONDS = 10;

/**
 * Checks whether a value, such as JSON received from a peer, is a coordinate that a client would
 * accept. It never throws.
 *
 * @param options - the client's options. Default: `defaultVivaldiOptions`.
 *
 * @example
 * isCoordinate(JSON.parse('{ "vector": [0, 0] }')); // => false
 */
export function isCoordinate(value: unknown, options?: VivaldiOptionsInput): value is Coordinate {
  // `list.filter(isCoordinate)` passes the array index as `options`, so ignore non-objects.
  const { dimensionality, defence } =
    typeof options === "object" && options !== null ? withDefaults(options) : defaultVivaldiOptions;
  const boundSeconds = defence?.coordinateBoundSeconds;
  return validateCoordinate(value as Coordinate, dimensionality, boundSeconds) === undefined;
}

/**
 * Returns the reason for rejecting a coordinate, or `undefined` if it is valid. If
 * `coordinateBoundSeconds` is `undefined`, any finite value is accepted, as in HashiCorp Serf.
 */
export function validateCoordinate(
  coordinate: Coordinate,
  dimensionality: number,
  coordinateBoundSeconds: number | undefined,
): RejectionReason | undefined {
  if (!isList(coordinate?.vector) || coordinate.vector.length !== dimensionality) {
    return "dimension-mismatch";
  }
  if (!isFiniteCoordinate(coordinate)) return "not-finite";
  if (coordinateBoundSeconds === undefined) return undefined;
  return isWithinBounds(coordinate, coordinateBoundSeconds) ? undefined : "out-of-bounds";
}

function isWithinBounds(coordinate: Coordinate, boundSeconds: number): boolean {
  return (
    coordinate.height >= 0 &&
    coordinate.height <= boundSeconds &&
    Math.abs(coordinate.adjustment) <= boundSeconds &&
    magnitude(coordinate.vector) <= boundSeconds
  );
}

/** Whether an RTT is a number from 0 to `RTT_MAX_SECONDS`. */
export function isPlausibleRtt(rttSeconds: number): boolean {
  return typeof rttSeconds === "number" && rttSeconds >= 0 && rttSeconds <= RTT_MAX_SECONDS;
}
