/** The entry point of `serf-agent`, an agent-only executable for process managers. */
import { agentFlags, exactWords, flagHelp, hideSecrets } from "@x/agent/flags/internal";
import { runAgentProgram } from "./agent-program.ts";
import { processWorld } from "./process-world.ts";

/**
 * Runs the agent, or prints the help or the version.
 *
 * @param words - the command-line arguments, without the program name.
 * @param version - returns the version. Called only if the version is requested.
 */
export function main(words: readonly string[], version: () => string): void {
  const usage = (): string =>
    "Usage: serf-agent [options]\n\n  Runs a Serf agent in the foreground until it is stopped.\n\nOptions:\n\n" +
    agentFlags.map(flagHelp).join("").trimEnd();
  if (words.some((word) => ["-h", "-help", "--help"].includes(word))) {
    process.stderr.write(`${usage()}\n`);
  } else if (words.some((word) => ["-v", "-version", "--version"].includes(word))) {
    process.stdout.write(`${version()}\n`);
  } else {
    // Read the raw arguments before `hideSecrets` overwrites them.
    const given = exactWords(words);
    hideSecrets();
    const world = processWorld(usage);
    void runAgentProgram(given, world).then(async (exitCode) => {
      await world.written();
      process.exit(exitCode);
    });
  }
}
