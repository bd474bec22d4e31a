/**
 * Hides an agent's commands from clients that do not control it.
 *
 * Commands often have credentials in their arguments, and repeat them in their errors. An agent runs
 * two kinds that it also reports: event handlers, and the `exec:` entries of `retry_join`.
 */

const REDACTED = "(hidden)";
/** Nothing shows where a command ends, so the rest of the text counts as part of it. */
const JOIN_COMMAND = /\bexec:.*/s;

type Stats = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Whether a text quotes an `exec:` entry. @internal */
export function hasJoinCommand(text: string): boolean {
  return JOIN_COMMAND.test(text);
}

/** The text up to its first `exec:` entry. @internal */
export function redactJoinCommand(text: string): string {
  return text.replace(JOIN_COMMAND, `exec:${REDACTED}`);
}

/** An agent's statistics with the filters of its handlers, but not their commands. @internal */
export function redactHandlerCommands(stats: Stats): Stats {
  const handlers = stats["event_handlers"];
  if (handlers === undefined) return stats;
  const hidden = Object.keys(handlers).map((filter) => [filter, REDACTED] as const);
  return { ...stats, event_handlers: Object.fromEntries(hidden) };
}
