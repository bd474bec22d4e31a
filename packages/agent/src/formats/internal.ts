/**
 * `@x/agent/formats/internal`: values and texts as the reference writes them, for our own packages. Any version may change it.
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
export { didYouMean } from "@x/swim/words/internal";
