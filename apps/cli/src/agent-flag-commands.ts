/**
 * The commands that take the agent's flags. They are a bundle of their own, so that other commands
 * do not build the table of all settings.
 */
import type { Command } from "@x/cli";
import { agentCommand } from "./agent-command.ts";

export { validateCommand } from "./validate-command.ts";

/** `serf agent`, which loads the agent program only to run it. */
export const lazyAgentCommand: Command = agentCommand(() => import("@x/agent-app"));
