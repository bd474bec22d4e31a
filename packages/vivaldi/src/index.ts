/**
 * Vivaldi network coordinates, which estimate the round-trip time between any two members without
 * measuring it directly.
 *
 * - The package has no dependencies, clock or I/O, so it runs in any JavaScript runtime.
 * - `referenceVivaldiOptions` reproduces HashiCorp Serf's coordinates bit for bit.
 *   `defaultVivaldiOptions` gives more accurate coordinates from fewer samples.
 * - With the default options, input from a peer cannot cause an exception, a NaN, unbounded memory
 *   use or a large jump in position.
 *
 * Suggested reading order: `coordinate.ts`, `coordinate-client.ts`, `hashicorp-update-rule.ts` (the
 * published algorithm), `refined-update-rule.ts` (the default algorithm) and `input-validation.ts`.
 *
 * @packageDocumentation
 */
export type { Coordinate } from "./coordinate.ts";
export {
  areCompatible,
  estimatedRttNanoseconds,
  estimatedRttSeconds,
  isFiniteCoordinate,
  rawDistanceSeconds,
} from "./coordinate.ts";
export { isCoordinate } from "./input-validation.ts";

export type { CoordinateStats } from "./coordinate-client.ts";
export { CoordinateClient } from "./coordinate-client.ts";
export type { Outcome, RejectionReason } from "./errors.ts";

export type { EvenMedian } from "./latency-filter.ts";
export type {
  DefenceOptions,
  RefinementOptions,
  VivaldiOptions,
  VivaldiOptionsInput,
} from "./vivaldi-options.ts";
export { defaultVivaldiOptions, referenceVivaldiOptions } from "./vivaldi-options.ts";
