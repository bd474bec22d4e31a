/**
 * Supports flags after a positional argument, as in `serf services web -format=json`. The flag
 * parser normally stops at the first positional argument.
 */
import { FlagError, parseFlags } from "@x/agent/flags";
import { fail } from "../connection/agent-connection.ts";
import type { Command } from "../command.ts";
import { usage } from "../usage.ts";

/** Wraps a command's `run` function to accept flags between and after its positional arguments. */
export function withTrailingFlags(run: Command["run"]): Command["run"] {
  return async (invocation) => {
    const { command, terminal } = invocation;
    let { words, flags, positional: rest } = invocation;
    const positional: string[] = [];
    try {
      while (rest.length > 1) {
        positional.push(...rest.slice(0, 1));
        words = [...words.slice(0, -rest.length), ...rest.slice(1)];
        flags = parseFlags(words, command.flags);
        rest = flags.positional;
      }
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      return fail(terminal, `${error.message}\n\n${usage(command)}`);
    }
    return run({ ...invocation, flags, positional: [...positional, ...rest] });
  };
}
