/** A bounded buffer of the most recent lines of the agent's log. */
import { countText } from "./format-time.ts";

export const LOG_LEVELS = ["INFO", "WARN", "ERR"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export interface LogLine {
  readonly id: number;
  readonly level: LogLevel;
  readonly text: string;
  /** The time as the agent wrote it, in its own time zone. Empty if the line has none. */
  readonly timeText: string;
  /** Whether lines may be missing between the previous line and this one. */
  readonly followsGap: boolean;
}

/** How many lines are kept. The oldest are dropped first. */
const LOG_LIMIT = 1_000;

export class LogBuffer {
  readonly #lines: LogLine[] = [];
  #nextId = 1;

  add(text: string, followsGap: boolean): void {
    // Take the log level from the first bracketed word only. Later brackets may be part of text
    // supplied by another member.
    const [, prefix = "", word] = /^([^[]*)\[(\w+)\]/.exec(text) ?? [];
    const level = word === "ERR" || word === "ERROR" ? "ERR" : word === "WARN" ? "WARN" : "INFO";
    this.#lines.push({ id: this.#nextId, level, text, timeText: prefix.trim(), followsGap });
    this.#nextId += 1;
    if (this.#lines.length > LOG_LIMIT) this.#lines.shift();
  }

  /** Returns a copy of the lines, newest first. */
  newestFirst(): readonly LogLine[] {
    return this.#lines.toReversed();
  }
}

/** Says which part of the agent's log the lines cover, so that a search without results is not misread. */
export function extentText(newestFirst: readonly LogLine[]): string {
  const oldest = newestFirst.at(-1);
  if (oldest === undefined) return "This page has received no log lines yet.";
  const start = oldest.timeText === "" ? "" : `, from ${oldest.timeText}`;
  const extent = `This page has only the last ${countText(newestFirst.length, "line")}${start}.`;
  const resumed = newestFirst.find((line) => line.followsGap && line !== oldest);
  const gap = resumed && `Some may be missing before ${resumed.timeText || "the last reconnect"}.`;
  return [extent, gap, "For earlier lines, read the agent's own log."].filter(Boolean).join(" ");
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
