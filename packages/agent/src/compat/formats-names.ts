/** The deprecated names of `@x/agent/formats`. */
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
} from "../formats/event-filter.ts";
export {
  /** @deprecated Use `X509Certificate` of `node:crypto`. */
  certificateDates,
  /** @deprecated Use `X509Certificate` of `node:crypto`. */
  certificateFault,
  /** @deprecated Use `X509Certificate` of `node:crypto`. */
  type CertificateDates,
} from "../formats/certificate-dates.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  didYouMean,
} from "@x/swim/formatting/internal";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  goQuote,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  parseBooleanText,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  parseIntegerText,
} from "../formats/go-literals.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  harmless,
} from "../formats/escape-unprintable.ts";
export {
  /** @deprecated Use `node:fs`. */
  readInputFile,
  /** @deprecated Use `node:fs`. */
  readSecret,
} from "../formats/input-file.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  sortedKeys,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  unicodeJson,
} from "../formats/json.ts";
