/** A bounded buffer of the most recent lines of the agent's log. */

export const LOG_LEVELS = ["INFO", "WARN", "ERR"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export interface LogLine {
  readonly id: number;
  readonly level: LogLevel;
  readonly text: string;
}

/** How many lines are kept. The oldest are dropped first. */
const LOG_LIMIT = 1_000;

export class LogBuffer {
  readonly #lines: LogLine[] = [];
  #nextId = 1;

  add(text: string): void {
    // Take the log level from the first bracketed word only. Later brackets may be part of text
    // supplied by another member.
    const [, word] = /^[^[]*\[(\w+)\]/.exec(text) ?? [];
    const level = word === "ERR" || word === "ERROR" ? "ERR" : word === "WARN" ? "WARN" : "INFO";
    this.#lines.push({ id: this.#nextId, level, text });
    this.#nextId += 1;
    if (this.#lines.length > LOG_LIMIT) this.#lines.shift();
  }

  /** Returns a copy of the lines, newest first. */
  newestFirst(): readonly LogLine[] {
    return this.#lines.toReversed();
  }
}

/** Filters lines by minimum level and case-insensitive substring. */
export function linesWith(
  lines: readonly LogLine[],
  filter: { readonly level: LogLevel; readonly text: string },
): readonly LogLine[] {
  const minRank = LOG_LEVELS.indexOf(filter.level);
  const wanted = filter.text.trim().toLowerCase();
  return lines.filter(({ level, text }) => {
    return LOG_LEVELS.indexOf(level) >= minRank && text.toLowerCase().includes(wanted);
  });
}
