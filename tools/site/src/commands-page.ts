/** Generates `docs/reference/commands.md` from the CLI's command and flag definitions. */
import type { FlagSpec } from "@x/agent/flags";
import { type Command, commandTable } from "@x/cli";
import { markdownTable } from "./markdown-table.ts";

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
    "# Command reference",
    "",
    "<!-- Generated from the source by `npx vitest run tools/site -u`. -->",
    "",
    "`serf COMMAND -h` prints the same help in a terminal. Flags must come before positional arguments. You can write either `-flag=value` or `-flag value`.",
    "",
    "Exit codes: 0 for success, 1 for an error, 127 for an unknown command. As in HashiCorp Serf, errors are printed to standard output. Set `SERF_ERRORS=stderr` to send them to standard error.",
    "",
    "## Common flags",
    "",
    "Every command that connects to an agent accepts these flags.",
    "",
    ...flagTable(shared),
    "",
    "## serf agent",
    "",
    "Runs an agent. [Agent configuration](configuration.md) lists its flags and the equivalent settings for configuration files.",
    "",
    "## serf validate",
    "",
    "Checks a configuration and reports all its errors without starting an agent. It accepts the same flags as `serf agent`.",
    "",
    ...sections,
  ].join("\n");
}

/**
 * Returns the flags that more than half of the commands accept. These are documented once, as
 * common flags, instead of under every command.
 */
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
  return markdownTable(["Flag", "Default", "Description"], rows);
}
