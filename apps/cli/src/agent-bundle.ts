/**
 * `serf agent` as a separate bundle. The `serf` program loads only this to run an agent. The
 * commands load it if they have to run one.
 */
import { exactWords } from "@x/agent/flags/internal";
import { processWorld, runAgentProgram } from "@x/agent-app";
import { agentCommand } from "./agent-command.ts";
import { processTerminal } from "./process-terminal.ts";

export { processWorld, runAgentProgram, validateConfig } from "@x/agent-app";

/** @param words - the arguments after `agent`. */
export function main(words: readonly string[]): void {
  const terminal = processTerminal();
  const command = agentCommand(() => ({ processWorld, runAgentProgram }));
  const flags = { values: new Map(), lists: new Map(), positional: [] };
  void command
    .run({ command, terminal, flags, positional: [], words: exactWords(words) })
    .then((exitCode) => terminal.end(exitCode));
}
