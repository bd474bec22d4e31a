/**
 * The commands that accept the agent's flags. They are bundled separately, so that other commands
 * avoid the cost of building the settings table.
 */
import type { Command } from "@x/cli";
import { agentCommand } from "./agent-command.ts";

export { validateCommand } from "./validate-command.ts";

/** The `serf agent` command, with the agent program loaded on demand. */
export const lazyAgentCommand: Command = agentCommand(() => import("@x/agent-app"));
