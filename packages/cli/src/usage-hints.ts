/** Help and hints for interactive users. Scripts still get HashiCorp Serf's exact output. */
import { parseTag, TagError } from "@x/agent/formats";
import type { Invocation } from "./command.ts";
import type { Terminal } from "./terminal.ts";

/**
 * Prints explicitly requested help. HashiCorp Serf always writes help to standard error, so piping
 * it to a pager shows nothing. We use standard output instead if an interactive user pipes the
 * output, or if standard error is discarded.
 */
export function writeHelp(terminal: Terminal, text: string): void {
  const isPiped = !terminal.isInteractive && terminal.isErrInteractive === true;
  if (isPiped || terminal.isErrDiscarded === true) terminal.writeOut(text);
  else terminal.writeErr(text);
}

/**
 * Parses the values of a repeatable `key=value` flag as tags.
 *
 * @param value - the placeholder to show after `key=` in the usage hint. The hint appears only on a
 *   terminal, because scripts may match HashiCorp Serf's exact error message.
 * @returns the tags, or an error message if a tag is malformed.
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
