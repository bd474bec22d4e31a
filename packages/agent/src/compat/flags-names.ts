/** The deprecated names of `@x/agent/flags`. */
export {
  /** @deprecated Import it from `@x/agent/formats`. */
  DurationError,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  didYouMean,
  /** @deprecated Import it from `@x/agent/formats`. */
  parseDuration,
  /** @deprecated Import it from `@x/agent/formats`. */
  type Duration,
} from "@x/swim/formatting/internal";
export {
  /** @deprecated Import it from `@x/agent/formats`. */
  TagError,
  /** @deprecated Import it from `@x/agent/formats`. */
  parseTag,
} from "../formats/parse-tag.ts";
export {
  /** @deprecated Use `loadConfig` of `@x/agent`. */
  agentFlags,
} from "../config/agent-flags.ts";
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
  /** @deprecated Import it from `@x/cli`. */
  programVersion,
} from "../config/program-version.ts";
export {
  /** @deprecated Use `runCli` of `@x/cli` for commands of your own. */
  exactWords,
} from "../config/raw-argv.ts";
export {
  /** @deprecated Use `runCli` of `@x/cli` for commands of your own. */
  flagAdvice,
  /** @deprecated Use `runCli` of `@x/cli` for commands of your own. */
  flagHelp,
  /** @deprecated Use `runCli` of `@x/cli` for commands of your own. */
  wrapText,
} from "../config/flag-help.ts";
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
  /** @deprecated Use `runCli` of `@x/cli` for commands of your own. */
  hideSecrets,
  /** @deprecated Use `loadConfig` of `@x/agent`. */
  readEncryptWord,
} from "../config/secret-args.ts";
export {
  /** @deprecated Import it from `@x/agent/formats`. */
  joinHostPort,
} from "@x/swim/address/internal";
export {
  /** @deprecated Import it from `@x/agent/formats`. */
  jsonText,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  sortedKeys,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  unicodeJson,
} from "../formats/json.ts";
export {
  /** @deprecated Use `node:fs`. */
  readInputFile,
  /** @deprecated Use `node:fs`. */
  readSecret,
} from "../formats/input-file.ts";
