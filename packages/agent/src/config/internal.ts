/**
 * `@x/agent/flags/internal`: help and secrets of a command line, for our own packages. Any version may change it.
 *
 * @packageDocumentation
 */
export { agentFlags } from "./agent-flags.ts";
export { exactWords } from "./raw-argv.ts";
export { flagAdvice, flagHelp, wrapText } from "./flag-help.ts";
export { programVersion } from "./program-version.ts";
export { hideSecrets, readEncryptWord } from "./secret-args.ts";
