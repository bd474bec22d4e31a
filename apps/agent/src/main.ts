/** `serf-agent`: an agent as a separate program, for process managers. */
import { agentFlags, exactWords, flagHelp, hideSecrets } from "@x/agent/flags/internal";
import { runAgentProgram } from "./agent-program.ts";
import { processWorld } from "./process-world.ts";

/**
 * @param words - the arguments, without the name of the program.
 * @param version - returns the version. Only called to print it.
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
    // Read before they are hidden.
    const given = exactWords(words);
    hideSecrets();
    const world = processWorld(usage);
    void runAgentProgram(given, world).then(async (exitCode) => {
      await world.written();
      process.exit(exitCode);
    });
  }
}
