/**
 * The levels of log lines.
 *
 * Source: agent specification §4.
 */

/** The five log levels of HashiCorp Serf. */
export type LogLevel = "TRACE" | "DEBUG" | "INFO" | "WARN" | "ERR";

/** In ascending order. */
export const logLevels: readonly LogLevel[] = ["TRACE", "DEBUG", "INFO", "WARN", "ERR"];

/** @param text - upper case; there are no aliases. */
export function isLogLevel(text: string): text is LogLevel {
  return (logLevels as readonly string[]).includes(text);
}

/** Whether a line of `level` is shown if `least` is the lowest shown level. */
export function isLevelEnabled(level: LogLevel, least: LogLevel): boolean {
  return RANKS[level] >= RANKS[least];
}

const RANKS: Readonly<Record<LogLevel, number>> = { TRACE: 0, DEBUG: 1, INFO: 2, WARN: 3, ERR: 4 };
