/**
 * The commands that accept the agent's flags: `serf agent` and `serf validate`. They are in a
 * separate bundle, so that other commands do not spend startup time on building the table of agent
 * settings.
 */
import type { Command } from "@x/cli";
import { agentCommand } from "./agent-command.ts";

export { validateCommand } from "./validate-command.ts";

/** The `serf agent` command, with the agent program loaded on demand. */
export const lazyAgentCommand: Command = agentCommand(() => import("@x/agent-app"));
