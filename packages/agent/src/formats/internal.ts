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
export { harmless } from "./harmless.ts";
export { hasJoinCommand, withoutHandlers, withoutJoinCommand } from "./hidden-commands.ts";
export { readInputFile, readSecret } from "./input-file.ts";
export { journalPriorities, type WithPriority } from "./journal.ts";
export { sortedKeys, unicodeJson } from "./json.ts";
export { goQuote, parseBooleanText } from "./literals.ts";
export { didYouMean } from "@x/swim/words/internal";
