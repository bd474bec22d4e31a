/**
 * `@x/agent/formats/internal`: parsers and formatters for our own packages. This API is unstable.
 *
 * @packageDocumentation
 */
export { certificateDates, certificateFault } from "./certificate-dates.ts";
export {
  eventKinds,
  isValidFilter,
  matchesFilter,
  namedKinds,
  parseEventFilters,
} from "./event-filter.ts";
export { harmless } from "./escape-unprintable.ts";
export { hasJoinCommand, redactHandlerCommands, redactJoinCommand } from "./redact-commands.ts";
export { readInputFile, readSecret } from "./input-file.ts";
export { journalPriorities, type WithPriority } from "./systemd-journal.ts";
export { sortedKeys, unicodeJson } from "./json.ts";
export { goQuote, parseBooleanText } from "./go-literals.ts";
export { didYouMean } from "@x/swim/formatting/internal";
