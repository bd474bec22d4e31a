/**
 * The levels of log lines.
 *
 * Source: agent specification §4.
 */

/** The five log levels of HashiCorp Serf. */
export type LogLevel = "TRACE" | "DEBUG" | "INFO" | "WARN" | "ERR";

/** The log levels in order of increasing severity. */
export const logLevels: readonly LogLevel[] = ["TRACE", "DEBUG", "INFO", "WARN", "ERR"];

/** Whether a string is exactly the upper-case name of a log level. */
export function isLogLevel(text: string): text is LogLevel {
  return (logLevels as readonly string[]).includes(text);
}

/** Whether `level` is at least as severe as `minLevel`. */
export function isLevelEnabled(level: LogLevel, minLevel: LogLevel): boolean {
  return RANKS[level] >= RANKS[minLevel];
}

const RANKS: Readonly<Record<LogLevel, number>> = { TRACE: 0, DEBUG: 1, INFO: 2, WARN: 3, ERR: 4 };
