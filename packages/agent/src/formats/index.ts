/**
 * `@x/agent/formats`: reads and writes values as the users and scripts of `serf` know them. The agent, the
 * gateway and the commands share it, so a duration or an address means the same everywhere.
 *
 * Every command loads this folder. So it needs nothing else of the agent, and loads large modules of Node
 * only when they are used.
 *
 * @packageDocumentation
 */

export { joinHostPort } from "@x/swim/address/internal";
export { type Duration, DurationError, parseDuration } from "@x/swim/words/internal";
export { jsonText } from "./json.ts";
export { parseTag, TagError } from "./tag-text.ts";

// These were released here, so they stay. Our own packages use the internal entries.
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  eventKinds,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  namedKinds,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  isValidFilter,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  matchesFilter,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  parseEventFilters,
} from "./event-filter.ts";
export {
  /** @deprecated Use `X509Certificate` of `node:crypto`. */
  certificateDates,
  /** @deprecated Use `X509Certificate` of `node:crypto`. */
  certificateFault,
  /** @deprecated Use `X509Certificate` of `node:crypto`. */
  type CertificateDates,
} from "./certificate-dates.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  didYouMean,
} from "@x/swim/words/internal";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  goQuote,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  parseBooleanText,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  parseIntegerText,
} from "./literals.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  harmless,
} from "./harmless.ts";
export {
  /** @deprecated Use `node:fs`. */
  readInputFile,
  /** @deprecated Use `node:fs`. */
  readSecret,
} from "./input-file.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  sortedKeys,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  unicodeJson,
} from "./json.ts";
