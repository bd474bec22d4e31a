/**
 * The interface of a command of the `serf` program.
 *
 * A command writes everything to standard output, including errors. Its exit code shows whether it
 * succeeded. Source: CLI specification §1.
 */
import { type FlagSpec, type ParsedFlags, valueFlag } from "@x/agent/flags";
import type { Terminal } from "./terminal.ts";

/** One command, with its arguments and flags. */
export interface Command {
  readonly name: string;
  /** The text after the name in the usage line, such as `[options] name payload`. */
  readonly usageWords: string;
  /** A few sentences for the help text. */
  readonly description: string;
  readonly flags: readonly FlagSpec[];
  /** Its arguments are names of members, so a shell can complete them. */
  readonly takesMemberNames?: boolean;
  /** The command parses its own arguments, without the table of flags. */
  readonly takesRawWords?: boolean;
  /** @returns the exit code. */
  run(invocation: Invocation): Promise<number>;
}

/** A command in the help text, and how to load it. */
export interface CommandEntry {
  readonly name: string;
  /** One line for the help text; absent = not listed there. */
  readonly synopsis?: string;
  readonly load: () => Promise<Command>;
}

/** One call of a command. */
export interface Invocation {
  readonly command: Command;
  readonly terminal: Terminal;
  readonly flags: ParsedFlags;
  readonly positional: readonly string[];
  /** All arguments after the command name. */
  readonly words: readonly string[];
}

/** For every error after the command was found. Source: CLI specification §7. */
export const exitFailure = 1;
/** For a missing or unknown command. */
export const exitNoCommand = 127;

/** The flag of all commands with output for people and programs. */
export const formatFlag: FlagSpec = valueFlag("text", "format", "format", "Output format.", {
  shownDefault: "text",
  choices: ["text", "json"],
});

/** Returns the value of a string flag, or an empty string if the flag is absent. */
export function textFlag(flags: ParsedFlags, name: string): string {
  const value = flags.values.get(name);
  return typeof value === "string" ? value : "";
}

/** Whether a boolean flag was set. */
export function booleanFlag(flags: ParsedFlags, name: string, fallback = false): boolean {
  const value = flags.values.get(name);
  return typeof value === "boolean" ? value : fallback;
}

/** The value of a number flag (durations in milliseconds), or the fallback. */
export function numberFlag(flags: ParsedFlags, name: string, fallback: number): number {
  const value = flags.values.get(name);
  return typeof value === "number" ? value : fallback;
}
