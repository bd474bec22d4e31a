/** Generates the commands in `docs/reference/commands.md` from their definitions. */
import type { FlagSpec } from "@x/agent/flags";
import { type Command, commandTable } from "@x/cli";
import { code, shownValue } from "./markdown.ts";

/** Returns the blocks of Markdown. */
export async function commandsBlocks(): Promise<readonly string[]> {
  const commands = await Promise.all(commandTable.map((entry) => entry.load()));
  const shared = sharedFlags(commands);
  return [
    "## Common flags",
    "Every command that connects to an agent accepts these flags.",
    shared.map(flagItem).join("\n"),
    ...commands
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap(({ name, usageWords, description, flags }) => [
        `## serf ${name}`,
        code(`serf ${name} ${usageWords}`.trim()),
        description,
        flags
          .filter((flag) => !shared.includes(flag))
          .map(flagItem)
          .join("\n"),
      ]),
  ];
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

function flagItem(flag: FlagSpec): string {
  const value = flag.placeholder === undefined ? "" : `=${flag.placeholder.toUpperCase()}`;
  const choices = flag.choices === undefined ? "" : ` One of ${flag.choices.join(", ")}.`;
  const shown =
    flag.shownDefault === undefined ? "" : ` Default: ${shownValue(flag.shownDefault)}.`;
  return `- ${code(`-${flag.name}${value}`)}: ${flag.help}${choices}${shown}`;
}
