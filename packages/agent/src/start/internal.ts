/**
 * Setup functions that `@x/gateway` calls before it starts an agent. This API is unstable.
 *
 * @packageDocumentation
 */
export { logKind, toAgentLog } from "./logger-adapter.ts";
export { startConfig } from "./agent-defaults.ts";
export { checkMisplacedSettings } from "./misplaced-settings.ts";
export { type Finding, Findings, type Problem, type Purpose } from "./findings.ts";
export { prepareAgent, type PreparedAgent } from "./prepare-agent.ts";
