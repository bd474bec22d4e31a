/** `docs/commands.md`: every command with its flags, read from the tables that `serf` itself uses. */
import type { FlagSpec } from "@x/agent/flags";
import { type Command, commandTable } from "@x/cli";
import { markdownTable } from "./markdown-table.ts";

/** The whole page. */
export async function commandsPage(): Promise<string> {
  const commands = await Promise.all(commandTable.map((entry) => entry.load()));
  const shared = sharedFlags(commands);
  const sections = commands
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((command) => {
      const own = command.flags.filter((flag) => !shared.includes(flag));
      return [
        `## serf ${command.name}`,
        "",
        `\`serf ${command.name}${command.usageWords === "" ? "" : ` ${command.usageWords}`}\``,
        "",
        command.description,
        "",
        ...(own.length === 0 ? [] : [...flagTable(own), ""]),
      ];
    });
  return [
    "# Commands",
    "",
    "<!-- Made from the code by `npx vitest run tools/site -u`. -->",
    "",
    "`serf COMMAND -h` shows the same in a terminal. Flags stand before other words, and `-flag=value` and `-flag value` mean the same.",
    "",
    "Exit codes: 0 for success, 1 for an error, 127 for an unknown command. Errors are on standard output, as with HashiCorp's program; `SERF_ERRORS=stderr` sends them to standard error.",
    "",
    "## Flags of every command that talks to an agent",
    "",
    ...flagTable(shared),
    "",
    "## serf agent",
    "",
    "Runs an agent. [configuration.md](configuration.md) has its flags, each beside its key for files.",
    "",
    "## serf validate",
    "",
    "Takes the flags of `serf agent`, names every fault of that configuration, and starts nothing.",
    "",
    ...sections,
  ].join("\n");
}

/** Flags that most commands have in common are shown once. */
export function sharedFlags(commands: readonly Command[]): readonly FlagSpec[] {
  const counts = new Map<FlagSpec, number>();
  for (const flag of commands.flatMap((command) => command.flags)) {
    counts.set(flag, (counts.get(flag) ?? 0) + 1);
  }
  return [...counts].filter(([, count]) => count > commands.length / 2).map(([flag]) => flag);
}

function flagTable(flags: readonly FlagSpec[]): readonly string[] {
  const rows = flags.map((flag) => {
    const value = flag.placeholder === undefined ? "" : `=${flag.placeholder.toUpperCase()}`;
    const choices = flag.choices === undefined ? "" : ` One of ${flag.choices.join(", ")}.`;
    const shownDefault = flag.shownDefault === undefined ? "" : `\`${flag.shownDefault}\``;
    return [`\`-${flag.name}${value}\``, shownDefault, `${flag.help}${choices}`];
  });
  return markdownTable(["flag", "default", "what it does"], rows);
}
