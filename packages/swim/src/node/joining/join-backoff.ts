/**
 * Repeats a join until it has reached another member.
 *
 * The first waits are as long as the interval. After several failures they grow, so that many members do not
 * overload those that they try to join.
 *
 * Deviation: the reference stops when the member has reached only itself. With the same list on every
 * machine, a start while the network is down then leaves each of them alone for ever.
 *
 * Source: agent specification §9. Read next: `seed-poller.ts`, which goes on afterwards.
 */

/** What an attempt has come to, and what follows. */
export type AttemptStep =
  | { readonly kind: "started" }
  | { readonly kind: "answered"; readonly count: number }
  | { readonly kind: "only-itself"; readonly waitMs: number }
  | { readonly kind: "failed"; readonly error: unknown; readonly waitMs: number }
  /** The last attempt has failed. */
  | { readonly kind: "exhausted"; readonly hasCompany: boolean };

/** How often something is repeated. */
export interface RetryTiming {
  readonly intervalMs: number;
  /** Settles after this time, or as soon as the signal is aborted. */
  readonly wait: (ms: number, signal: AbortSignal) => Promise<unknown>;
  /** Returns numbers in [0, 1). */
  readonly random: () => number;
}

/** What is repeated, and until when. */
export interface JoinAttemptsOptions extends RetryTiming {
  /** One attempt. @returns how many addresses have answered. It rejects if none has. */
  readonly join: () => Promise<number>;
  /** Whether another live member is known, no matter how. */
  readonly hasCompany: () => boolean;
  /** Whether an attempt that has resolved ends the series. Default: `hasCompany`. */
  readonly isDone?: () => boolean;
  /** Stop after this many failures beyond the first; 0 = never. Reaching only itself is no failure. */
  readonly maxAttempts: number;
  readonly onStep?: (step: AttemptStep) => void;
  readonly signal: AbortSignal;
}

/** How many attempts use the plain interval before the waits grow. */
const ATTEMPTS_BEFORE_BACKOFF = 10;
/** The longest wait, as a multiple of the interval. */
const MAX_BACKOFF_FACTOR = 8;

/**
 * The wait after the given number of failures in a row: the interval for the first ten, then doubled each time
 * up to eight times the interval. It varies by a quarter, so that members do not all try at the same moment.
 */
export function retryWaitMs(
  failureCount: number,
  intervalMs: number,
  random: () => number,
): number {
  if (failureCount <= ATTEMPTS_BEFORE_BACKOFF) return intervalMs;
  const factor = Math.min(MAX_BACKOFF_FACTOR, 2 ** (failureCount - ATTEMPTS_BEFORE_BACKOFF));
  return intervalMs * factor * (0.75 + random() * 0.5);
}

/** @returns whether this member is in a cluster; false after the last attempt or if the signal was aborted. */
export async function joinWithBackoff(options: JoinAttemptsOptions): Promise<boolean> {
  const { hasCompany, intervalMs, maxAttempts, onStep, random, signal } = options;
  const { isDone = hasCompany } = options;
  let failureCount = 0;
  for (let attemptCount = 1; !signal.aborted; attemptCount += 1) {
    const waitMs = retryWaitMs(attemptCount, intervalMs, random);
    try {
      onStep?.({ kind: "started" });
      const count = await options.join();
      onStep?.({ kind: "answered", count });
      if (isDone()) return true;
      onStep?.({ kind: "only-itself", waitMs });
    } catch (error) {
      // The member has joined in another way, or is leaving.
      if (signal.aborted) return false;
      failureCount += 1;
      if (maxAttempts > 0 && failureCount > maxAttempts) {
        onStep?.({ kind: "exhausted", hasCompany: hasCompany() });
        return hasCompany();
      }
      onStep?.({ kind: "failed", error, waitMs });
    }
    // A wait may reject when the signal is aborted, which ends the loop anyway.
    await options.wait(waitMs, signal).catch(() => undefined);
  }
  return false;
}
