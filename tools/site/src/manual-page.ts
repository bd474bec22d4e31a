/** The manual page `serf(1)`, in the language of man(7), read from the tables that `serf` itself uses. */
import type { FlagSpec } from "@x/agent/flags";
import { agentFlags, programVersion } from "@x/agent/flags/internal";
import { commandTable } from "@x/cli";
import { sharedFlags } from "./commands-page.ts";

/** The whole page. @param date - such as `2026-12-26`. */
export async function manualPage(date: string): Promise<string> {
  const commands = await Promise.all(commandTable.map((entry) => entry.load()));
  const shared = sharedFlags(commands);
  return [
    `.TH SERF 1 ${date} "serf ${programVersion}"`,
    // Flags and addresses must not be split at the end of a line.
    ".nh",
    ".ad l",
    ".SH NAME",
    String.raw`serf \- cluster membership, failure detection, services, events and queries`,
    ".SH SYNOPSIS",
    String.raw`\fBserf\fR \fIcommand\fR [\fIflags\fR] [\fIwords\fR]`,
    ".SH DESCRIPTION",
    roff(
      "Every machine of a cluster runs `serf agent`. Most other commands talk to a running agent.",
    ),
    roff("Flags stand before other words, and `-flag=value` and `-flag value` mean the same."),
    ".SH COMMANDS",
    ...section("agent [options]", "Runs an agent.", agentFlags),
    ...section(
      "validate [options]",
      "Takes the flags of `serf agent`, names every fault of that configuration, and starts nothing.",
      [],
    ),
    ...commands.flatMap(({ name, usageWords, description, flags }) =>
      section(
        `${name} ${usageWords}`,
        description,
        flags.filter((flag) => !shared.includes(flag)),
      ),
    ),
    ".SH FLAGS OF EVERY COMMAND THAT TALKS TO AN AGENT",
    ...shared.flatMap(flagLines),
    ".SH EXIT STATUS",
    "0 for success, 1 for an error, 127 for an unknown command.",
    ".SH FILES",
    ".TP",
    ".I /etc/serf/*.json",
    roff("The configuration of the service `serf`."),
    ".TP",
    ".I /var/lib/serf",
    "Its snapshot, and other files that it may write.",
    "",
  ].join("\n");
}

function section(usage: string, description: string, flags: readonly FlagSpec[]): string[] {
  return [".SS", roff(`serf ${usage}`), roff(description), ...flags.flatMap(flagLines)];
}

function flagLines({ name, placeholder, help, choices, shownDefault }: FlagSpec): string[] {
  const value = placeholder === undefined ? "" : `=${placeholder.toUpperCase()}`;
  return [
    ".TP",
    roff(`\`-${name}\`${value}`),
    roff(help),
    ...(choices === undefined ? [] : [roff(`One of ${choices.join(", ")}.`)]),
    ...(shownDefault === undefined ? [] : [roff(`Default: ${shownDefault}.`)]),
  ];
}

/** A text as one line that is no request. Words between backticks become bold. */
export function roff(text: string): string {
  const line = text
    .trim()
    .replaceAll(/\s+/g, " ")
    .replaceAll("\\", String.raw`\e`)
    .replaceAll("-", String.raw`\-`)
    .replaceAll("'", String.raw`\(aq`)
    .replaceAll(/`([^`]*)`/g, String.raw`\fB$1\fR`);
  return line.startsWith(".") ? String.raw`\&` + line : line;
}
