/**
 * What a full node needs before it starts its agent. Not for programs: it may change in any release.
 *
 * @packageDocumentation
 */
export { logKind, toAgentLog } from "./logger-adapter.ts";
export { startConfig } from "./agent-defaults.ts";
export { checkMisplacedSettings } from "./misplaced-settings.ts";
