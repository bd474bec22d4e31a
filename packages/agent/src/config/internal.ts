/**
 * `@x/agent/flags/internal`: help text and secret handling for our own packages. This API is
 * unstable.
 *
 * @packageDocumentation
 */
export { agentFlags } from "./agent-flags.ts";
export { exactWords } from "./raw-argv.ts";
export { flagAdvice, flagHelp, wrapText } from "./flag-help.ts";
export { programVersion } from "./program-version.ts";
export { hideSecrets, readEncryptWord } from "./secret-args.ts";
export { sidecarConfig, sidecarFlags } from "./sidecar-flags.ts";
