/**
 * Tries to join until it succeeds, with the reference's log lines. `repeatJoin` of `@x/swim/node`
 * makes the attempts and chooses the waits.
 *
 * Source: agent specification §9.
 */
import { type AttemptResult, repeatJoin } from "@x/swim/internal";
import type { LogLevel } from "./log/log-level.ts";

/** The addresses, the number of attempts, and the functions that it needs. */
export interface RetryJoinOptions {
  readonly addresses: readonly string[];
  readonly intervalMs: number;
  /** Stop after this many attempts beyond the first; 0 = never. */
  readonly maxAttempts: number;
  /** Whether user events from before the join are delivered. Only used for the log. */
  readonly isReplaying: boolean;
  readonly join: (addresses: readonly string[]) => Promise<number>;
  readonly log: (level: LogLevel, text: string) => void;
  /** Resolves after this time, or as soon as the signal is aborted. */
  readonly wait: (ms: number, signal: AbortSignal) => Promise<unknown>;
  readonly signal: AbortSignal;
  /**
   * Whether another live member is known, no matter how. If so, the agent does not stop after the
   * last attempt. Absent = no.
   */
  readonly hasCompany?: () => boolean;
  /** Continue if a join has reached only this member itself. Absent = no. */
  readonly mustFindOthers?: boolean;
  /** Returns numbers in [0, 1). */
  readonly random: () => number;
}

/** Formats a duration for a log line: `0s`, `1s`, `1m30s`, `500ms`. */
export function durationText(ms: number): string {
  if (ms === 0) return "0s";
  if (ms < 1_000) return `${Math.round(ms)}ms`;
  const totalSeconds = Math.round(ms / 100) / 10;
  const hours = Math.floor(totalSeconds / 3600);
  const minutes = Math.floor((totalSeconds % 3600) / 60);
  const seconds = `${Number((totalSeconds % 60).toFixed(1))}s`;
  if (hours > 0) return `${hours}h${minutes}m${seconds}`;
  return minutes > 0 ? `${minutes}m${seconds}` : seconds;
}

/**
 * @returns whether this member has joined a cluster; false after the last attempt or if the signal
 * was aborted.
 */
export function retryJoin(options: RetryJoinOptions): Promise<boolean> {
  const { addresses, log } = options;
  return repeatJoin({
    ...options,
    async join() {
      log("INFO", `Joining cluster...(replay: ${options.isReplaying})`);
      const count = await options.join(addresses);
      log("INFO", `Join completed. Synced with ${count} initial agents`);
    },
    hasCompany: () => options.hasCompany?.() === true,
    isDone: () => options.mustFindOthers !== true || options.hasCompany?.() !== false,
    onResult: (result) => log(...resultLine(result)),
  });
}

function resultLine(result: AttemptResult): [LogLevel, string] {
  switch (result.kind) {
    case "only-itself": {
      const again = `looking again in ${durationText(result.waitMs)}`;
      return [
        "INFO",
        `No other member found yet: the join reached only this agent itself, ${again}`,
      ];
    }
    case "failed": {
      const why = (result.error as Error).message;
      return ["WARN", `Join failed: ${why}, retrying in ${durationText(result.waitMs)}`];
    }
    case "exhausted":
      return result.hasCompany
        ? ["WARN", "maximum retry join attempts made; other members have found this one"]
        : ["ERR", "maximum retry join attempts made, exiting"];
  }
}
