/** The parser of flags stops at the first argument, but people also write `serf services web -format=json`. */
import { FlagError, parseFlags } from "@x/agent/flags";
import { fail } from "./agent-connection.ts";
import type { Command, Invocation } from "./command.ts";
import { usage } from "./usage.ts";

/** A `run` that also takes flags after the first argument. */
export function withTrailingFlags(run: Command["run"]): Command["run"] {
  return async (invocation) => {
    const { words, positional, command, terminal } = invocation;
    const [first, ...late] = positional;
    if (first === undefined || late.length === 0) return run(invocation);
    let flags: Invocation["flags"];
    try {
      flags = parseFlags([...words.slice(0, -positional.length), ...late], command.flags);
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      return fail(terminal, `${error.message}\n\n${usage(command)}`);
    }
    return run({ ...invocation, flags, positional: [first, ...flags.positional] });
  };
}
