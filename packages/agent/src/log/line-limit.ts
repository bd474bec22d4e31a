/**
 * Limits the log lines that other members can cause. Further lines within the period are counted,
 * and the number is logged once.
 *
 * Source: wire specification §13 (logs are rate-limited).
 */
import { LineLimit } from "@x/swim/core/internal";
import type { LogLevel } from "./log-level.ts";

export { LineLimit };

/** The usual limit: this many lines of one kind … */
export const LINE_LIMIT = 500;
/** … within this many milliseconds. */
export const LINE_WINDOW_MS = 10_000;

/** Writes one log line. */
export type WriteLine = (level: LogLevel, text: string) => void;

/**
 * Applies the usual limit to the lines of one job, for each level separately.
 *
 * @param subject - completes `12 more lines about …`.
 */
export function limitLines(subject: string, write: WriteLine): WriteLine {
  const limit = new LineLimit(LINE_LIMIT, LINE_WINDOW_MS);
  return (level, text) => {
    const reportHidden = (count: number): void =>
      write(level, `Suppressed ${count} more lines about ${subject}`);
    if (limit.allows(level, performance.now(), reportHidden)) write(level, text);
  };
}

/** Writes lines under the agent's own name. @internal */
export function agentLines(log: {
  log(level: LogLevel, source: "agent", text: string): void;
}): WriteLine {
  return (level, text) => log.log(level, "agent", text);
}
