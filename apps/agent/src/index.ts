/**
 * The agent program as a function. `serf agent` and `serf-agent` both run it.
 *
 * @packageDocumentation
 */
export { runAgentProgram } from "./agent-program.ts";
export type { AgentWorld } from "./agent-world.ts";
export { processWorld } from "./process-world.ts";
export { validateConfig } from "./validate.ts";
export type { Validation } from "./validate.ts";
