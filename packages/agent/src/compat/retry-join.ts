/** The deprecated `retryJoin` function. The agent itself uses `join-retries.ts`. */
import { joinWithBackoff } from "@x/swim/node/internal";
import { attemptLine } from "../joining/join-retries.ts";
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
    hasPeers: () => options.hasCompany?.() === true,
    isDone: () => options.mustFindOthers !== true || options.hasCompany?.() !== false,
    onStep: (step) => options.log(...attemptLine(step, options.isReplaying)),
  });
}
