/**
 * Setup functions that a full node calls before it starts its agent. This API is unstable.
 *
 * @packageDocumentation
 */
export { logKind, toAgentLog } from "./logger-adapter.ts";
export { startConfig } from "./agent-defaults.ts";
export { checkMisplacedSettings } from "./misplaced-settings.ts";
