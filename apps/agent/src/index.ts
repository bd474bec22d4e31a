/**
 * Runs the agent program, for both `serf agent` and `serf-agent`.
 *
 * @packageDocumentation
 */
export { runAgentProgram } from "./agent-program.ts";
export type { AgentWorld } from "./agent-world.ts";
export { processWorld } from "./process-world.ts";
export { validateConfig } from "./validate.ts";
export type { Validation } from "./validate.ts";
