/**
 * Network coordinates: estimate the round-trip time between any two members of a cluster without measuring
 * it.
 *
 * - It has no dependencies and needs no clock or I/O, so it runs wherever JavaScript does.
 * - With `referenceVivaldiOptions` the coordinates are equal to those of HashiCorp Serf to the last bit. With
 *   `defaultVivaldiOptions` they are better after fewer samples.
 * - Nothing that another member sends can throw, cause NaN, use up memory or move a member far.
 *
 * Reading order of the sources: `coordinate.ts` (a coordinate), `coordinate-client.ts` (the steps of an
 * observation), `reference-update-rule.ts` (the published method), `refined-update-rule.ts` (the default method),
 * `input-validation.ts` (the checks).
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
