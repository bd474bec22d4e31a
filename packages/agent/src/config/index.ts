/**
 * The syntax of flags, tags, durations, addresses, event filters and JSON, for every command of the
 * `serf` program.
 *
 * @packageDocumentation
 */
export { agentFlags } from "./agent-flags.ts";
export { certificateDates, certificateFault } from "./certificate-dates.ts";
export type { CertificateDates } from "./certificate-dates.ts";
export { didYouMean } from "./did-you-mean.ts";
export { exactWords } from "./exact-words.ts";
export { flagAdvice, flagHelp, wrapText } from "./flag-help.ts";
export { DurationError, parseDuration } from "../go-text/duration.ts";
export type { Duration } from "../go-text/duration.ts";
export { joinHostPort } from "../go-text/host-port.ts";
export { jsonText, sortedKeys, unicodeJson } from "../go-text/json.ts";
export { goQuote, parseBooleanText, parseIntegerText } from "../go-text/literals.ts";
export { FlagError, parseFlags, valueFlag } from "./flag-syntax.ts";
export type { FlagKind, FlagSpec, ParsedFlags } from "./flag-syntax.ts";
export {
  eventKinds,
  isValidFilter,
  matchesFilter,
  namedKinds,
  parseEventFilters,
} from "../event-filter.ts";
export { harmless } from "../log/log-line.ts";
export { readInputFile, readSecret } from "./input-file.ts";
export { programVersion } from "./program-version.ts";
export { hideSecrets, readEncryptWord } from "./secret-words.ts";
export { parseTag, TagError } from "./tag-text.ts";
