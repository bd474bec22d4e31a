/**
 * Retries a join, with HashiCorp Serf's log lines for `retry_join`. Source: agent specification §9.
 */
import { type AttemptStep, joinWithBackoff } from "@x/swim/node/internal";
import { durationText, messageOf } from "@x/swim/support/internal";
import type { LogLevel } from "../log/log-level.ts";

/** Options for `retryJoin`. */
export interface RetryJoinOptions {
  /** The seed addresses to join. */
  readonly addresses: readonly string[];
  readonly intervalMs: number;
  /** The maximum number of retries after the first attempt. 0 means unlimited. */
  readonly maxAttempts: number;
  /**
   * Whether the join replays earlier user events. This value only appears in a log message, and
   * does not affect the join.
   */
  readonly isReplaying: boolean;
  /** Makes one attempt, and resolves to the number of members contacted. */
  readonly join: (addresses: readonly string[]) => Promise<number>;
  /** Receives the log line for each step. */
  readonly log: (level: LogLevel, text: string) => void;
  /**
   * Waits between attempts. Must resolve after `ms` milliseconds, or as soon as `signal` is
   * aborted.
   */
  readonly wait: (ms: number, signal: AbortSignal) => Promise<unknown>;
  /** Stops the retries. */
  readonly signal: AbortSignal;
  /**
   * Returns whether another live member is known. If so, running out of attempts is not fatal. By
   * default, the member is assumed to be alone.
   */
  readonly hasCompany?: () => boolean;
  /**
   * Whether to keep retrying if the only member that a join reaches is the local member. Defaults
   * to `false`.
   */
  readonly mustFindOthers?: boolean;
  /** Returns numbers in [0, 1). */
  readonly random: () => number;
}

/**
 * Retries a caller-supplied join function with backoff until it succeeds.
 *
 * @returns whether this member has joined a cluster; false after the last attempt or if the signal
 * was aborted.
 */
export function retryJoin(options: RetryJoinOptions): Promise<boolean> {
  return joinWithBackoff({
    ...options,
    join: () => options.join(options.addresses),
    hasCompany: () => options.hasCompany?.() === true,
    isDone: () => options.mustFindOthers !== true || options.hasCompany?.() !== false,
    onStep: (step) => options.log(...attemptLine(step, options.isReplaying)),
  });
}

/** Returns the log level and message for one step of the retry loop. */
export function attemptLine(step: AttemptStep, isReplaying: boolean): [LogLevel, string] {
  switch (step.kind) {
    case "started":
      return ["INFO", `Joining cluster...(replay: ${isReplaying})`];
    case "answered":
      return ["INFO", `Join completed. Synced with ${step.count} initial agents`];
    case "only-itself": {
      const reason = "the join reached only this agent itself";
      const again = `retrying in ${durationText(step.waitMs)}`;
      return ["INFO", `No other member found yet: ${reason}, ${again}`];
    }
    case "failed": {
      const reason = messageOf(step.error);
      return ["WARN", `Join failed: ${reason}, retrying in ${durationText(step.waitMs)}`];
    }
    case "exhausted":
      return step.hasCompany
        ? ["WARN", "maximum retry join attempts made; other members have found this one"]
        : ["ERR", "maximum retry join attempts made, exiting"];
  }
}
