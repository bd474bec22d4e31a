/**
 * `@x/swim/words/internal`: what people type, for our own packages. Any version may change it.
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
