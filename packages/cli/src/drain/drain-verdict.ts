/** Decides whether a drain has ended while `serf drain` was waiting, and whether that is an error. */

/** An end this close to the expiry of -for counts as that expiry, which the agent times itself. */
const EXPIRY_TOLERANCE_MS = 500;

/** What the command knows about its drain. All times come from one monotonic clock. */
export interface DrainFacts {
  readonly nowMs: number;
  /** When -for ends the drain, or `Infinity`. */
  readonly expiryMs: number;
  /** When the drain was first seen to have ended, or `Infinity`. */
  readonly seenEndMs: number;
  /** Whether -strict, -confirm-node or -confirm-tag requires the drain to outlast the command. */
  readonly isVerified: boolean;
  /** Whether the agent has restarted without the drain, which then ended at an unknown time. */
  readonly isGone?: boolean;
}

/**
 * - `active`: the drain is still in effect.
 * - `expired`: the drain has ended by its own -for, as requested. The command only warns.
 * - `lost`: traffic may have resumed although the caller relies on the drain. The command fails.
 */
export type DrainVerdict = "active" | "expired" | "lost";

/** Judges a drain. */
export function drainVerdict(facts: DrainFacts): DrainVerdict {
  const { nowMs, expiryMs, seenEndMs, isVerified, isGone = false } = facts;
  if (isGone && nowMs < expiryMs) return "lost";
  // The catalogue lags slightly behind the agent, so it can still show a drain that has just
  // expired, for example if -for equals -wait.
  const endMs = Math.min(seenEndMs, expiryMs);
  if (nowMs < endMs) return "active";
  return isVerified || endMs < expiryMs - EXPIRY_TOLERANCE_MS ? "lost" : "expired";
}
