/**
 * `@x/swim/formatting/internal`: text parsing and formatting for the other packages of this project.
 * This API may change in any release.
 *
 * @internal
 * @packageDocumentation
 */
export { didYouMean } from "./did-you-mean.ts";
export {
  type Duration,
  DurationError,
  durationText,
  exactDuration,
  parseDuration,
} from "./duration.ts";
export { harmless, oneLine, shortened } from "./untrusted-text.ts";
