/**
 * The entry point of the agent bundle. `serf agent` loads this bundle instead of the CLI bundle,
 * and the CLI bundle loads it on demand when a command needs the agent's code.
 */
import { exactWords } from "@x/agent/flags/internal";
import { processWorld, runAgentProgram } from "@x/agent-app";
import { agentCommand } from "./agent-command.ts";
import { processTerminal } from "./process-terminal.ts";

export { processWorld, runAgentProgram, validateConfig } from "@x/agent-app";

/**
 * Runs `serf agent`, and exits the process when the agent has shut down.
 *
 * @param words - the command-line arguments after `agent`.
 */
export function main(words: readonly string[]): void {
  const terminal = processTerminal();
  const command = agentCommand(() => ({ processWorld, runAgentProgram }));
  const flags = { values: new Map(), lists: new Map(), positional: [] };
  void command
    .run({ command, terminal, flags, positional: [], words: exactWords(words) })
    .then((exitCode) => terminal.end(exitCode));
}
