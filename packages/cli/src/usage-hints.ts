/** Hints on what to do next. They follow the reference's texts, which scripts match. */
import { parseTag, TagError } from "@x/agent/formats";
import type { Invocation } from "./command.ts";
import type { Terminal } from "./terminal.ts";

/**
 * Prints help that the user asked for. The reference writes it to standard error, so `serf agent -h
 * | less` shows nothing. Here it goes to standard output if that is piped or standard error is
 * discarded.
 */
export function writeHelp(terminal: Terminal, text: string): void {
  const isPassedOn = !terminal.isInteractive && terminal.isErrInteractive === true;
  if (isPassedOn || terminal.isErrDiscarded === true) terminal.writeOut(text);
  else terminal.writeErr(text);
}

/**
 * Reads the flags of a command that are tags.
 *
 * @param value - what the part after `=` is called in the hint. Scripts compare the reference's
 *   text, so only people get the hint.
 * @returns the text of the error if one of them is no tag.
 */
export function readTags(
  { terminal, flags }: Invocation,
  flag: string,
  value: string,
): Record<string, string> | string {
  try {
    return Object.fromEntries((flags.lists.get(flag) ?? []).map(parseTag));
  } catch (error) {
    if (!(error instanceof TagError)) throw error;
    return `Error: ${error.message}${terminal.isInteractive ? `. Use -${flag} key=${value}` : ""}`;
  }
}
