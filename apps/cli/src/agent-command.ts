/** The command `serf agent`. */
import type { Command } from "@x/cli";
// Not from the index, which would make the bundle of the agent prepare for all other commands.
import { usage } from "@x/cli/usage/internal";
import { agentFlags, hideSecrets } from "@x/agent/flags/internal";
import type { processWorld, runAgentProgram } from "@x/agent-app";

/** The agent program, as exported by its package. */
export interface AgentApp {
  readonly processWorld: typeof processWorld;
  readonly runAgentProgram: typeof runAgentProgram;
}

/**
 * @param load - loads the agent program. Only called to run it, so that other commands start
 * faster.
 */
export function agentCommand(load: () => AgentApp | Promise<AgentApp>): Command {
  const command: Command = {
    name: "agent",
    usageWords: "[options]",
    description: "Runs a Serf agent in the foreground until it is stopped.",
    flags: agentFlags,
    takesRawWords: true,
    async run({ words }) {
      hideSecrets();
      const { processWorld, runAgentProgram } = await load();
      const world = processWorld(() => usage(command));
      const exitCode = await runAgentProgram(words, world);
      await world.written();
      return exitCode;
    },
  };
  return command;
}
