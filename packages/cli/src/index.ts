/**
 * The `serf` command. It controls any Serf agent, this project's or HashiCorp's.
 *
 * Read the sources in this order: `main.ts` (selects the command), `command.ts` (the interface of a
 * command), `commands/`.
 *
 * @packageDocumentation
 */
export { runCli } from "./main.ts";
export type { CliOptions } from "./main.ts";
export { booleanFlag, numberFlag, textFlag } from "./command.ts";
export type { Command, CommandEntry, Invocation } from "./command.ts";
export { commandTable } from "./command-table.ts";
export { programVersion } from "./commands/version.ts";
export type { Terminal } from "./terminal.ts";

export * from "./compat/names.ts";
