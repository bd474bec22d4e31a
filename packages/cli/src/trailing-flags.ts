/**
 * Supports flags after a positional argument, as in `serf services web -format=json`. The flag
 * parser normally stops at the first positional argument.
 */
import { FlagError, parseFlags } from "@x/agent/flags";
import { fail } from "./agent-connection.ts";
import type { Command, Invocation } from "./command.ts";
import { usage } from "./usage.ts";

/** Wraps a command's `run` function to accept flags after the first positional argument. */
export function withTrailingFlags(run: Command["run"]): Command["run"] {
  return async (invocation) => {
    const { words, positional, command, terminal } = invocation;
    const [first, ...trailing] = positional;
    if (first === undefined || trailing.length === 0) return run(invocation);
    let flags: Invocation["flags"];
    try {
      flags = parseFlags([...words.slice(0, -positional.length), ...trailing], command.flags);
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      return fail(terminal, `${error.message}\n\n${usage(command)}`);
    }
    return run({ ...invocation, flags, positional: [first, ...flags.positional] });
  };
}
