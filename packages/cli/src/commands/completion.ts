/**
 * Implements `serf completion`, which prints a shell completion script. HashiCorp Serf has no such
 * command. It is hidden from the command list in the help text.
 */
import { connectionFlags, fail, withAgent } from "../connection/agent-connection.ts";
import type { Command, CommandEntry, Invocation } from "../command.ts";
import {
  bashCompletion,
  type CompletionSpec,
  fishCompletion,
  zshCompletion,
} from "../format/completion-script.ts";

const GENERATORS = new Map([
  ["bash", bashCompletion],
  ["zsh", zshCompletion],
  ["fish", fishCompletion],
]);

/** Creates the `serf completion` command, which completes the commands in `entries`. */
export function completionCommand(entries: readonly CommandEntry[]): Command {
  return {
    name: "completion",
    usageWords: "[options] bash|zsh|fish|members",
    description:
      'Prints a shell completion script. For bash: eval "$(serf completion bash)"; for zsh: ' +
      "source <(serf completion zsh); for fish: serf completion fish | source. The scripts " +
      "call serf completion members to list member names, one per line.",
    flags: connectionFlags,
    async run(invocation) {
      const { terminal, positional } = invocation;
      const [shell = ""] = positional;
      if (shell === "members") return printNames(invocation);
      const make = GENERATORS.get(shell);
      if (make === undefined) return fail(terminal, "Specify a shell: bash, zsh or fish");
      const commands: CompletionSpec[] = [];
      for (const { name, synopsis, load } of entries) {
        if (synopsis === undefined) continue;
        const { flags, takesMemberNames = false } = await load();
        commands.push({ name, synopsis, flags, takesMemberNames });
      }
      terminal.writeOut(make(commands));
      return 0;
    },
  };
}

/**
 * Prints the member names, one per line, for the completion scripts. Skips names with control
 * characters, which cannot be completed.
 */
function printNames(invocation: Invocation): Promise<number> {
  const { terminal } = invocation;
  return withAgent(invocation, "Error retrieving members", async (client) => {
    const names = (await client.members()).map((member) => member.name);
    const typeable = names.filter((name) => !/\p{Cc}/u.test(name)).toSorted();
    terminal.writeOut(typeable.map((name) => `${name}\n`).join(""));
    return 0;
  });
}
