/**
 * Retries a join with exponential backoff until it reaches another member.
 *
 * The first retries use a fixed interval. The delay then grows, so that many joining members do not
 * overload the seeds. After a successful join, `seed-poller.ts` takes over.
 *
 * Deviation: HashiCorp Serf treats a join as successful even if the member has reached only itself,
 * and stops retrying. Seeds that start during a network outage therefore stay isolated forever. We
 * keep retrying.
 *
 * Source: agent specification §9.
 */

/** A progress notification from the retry loop. `waitMs` is the delay before the next attempt. */
export type AttemptStep =
  | { readonly kind: "started" }
  | { readonly kind: "answered"; readonly count: number }
  | { readonly kind: "only-itself"; readonly waitMs: number }
  | { readonly kind: "failed"; readonly error: unknown; readonly waitMs: number }
  /** The final attempt allowed by `maxAttempts` has failed. */
  | { readonly kind: "exhausted"; readonly hasCompany: boolean };

/** The interval, timer and jitter source of a retry loop. */
export interface RetryTiming {
  readonly intervalMs: number;
  /** Sleeps for `ms`, or until the signal aborts. */
  readonly wait: (ms: number, signal: AbortSignal) => Promise<unknown>;
  /** Returns numbers in [0, 1). */
  readonly random: () => number;
}

export interface JoinAttemptsOptions extends RetryTiming {
  /**
   * Makes one attempt. Resolves to the number of addresses that responded, or rejects if none did.
   */
  readonly join: () => Promise<number>;
  /** Whether the member has a live peer, including a peer that was found outside this loop. */
  readonly hasCompany: () => boolean;
  /** Decides whether to stop after a successful attempt. Default: `hasCompany`. */
  readonly isDone?: () => boolean;
  /**
   * The number of failed retries after which to give up, or 0 for no limit. An attempt that reaches
   * only the local member does not count as failed.
   */
  readonly maxAttempts: number;
  readonly onStep?: (step: AttemptStep) => void;
  readonly signal: AbortSignal;
}

/** The number of attempts at the fixed interval before exponential backoff begins. */
const ATTEMPTS_BEFORE_BACKOFF = 10;
/** The maximum delay, as a multiple of the interval. */
const MAX_BACKOFF_FACTOR = 8;

/**
 * Returns the delay after `failureCount` consecutive failures. The first ten delays equal the
 * interval. Later delays double up to eight times the interval, with ±25% jitter so that members do
 * not retry in lockstep.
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

/** Resolves to true once the member has joined, or to false if it gives up or the signal aborts. */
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
      // An abort is not a failed attempt. It means that another join has succeeded or that the
      // member is leaving.
      if (signal.aborted) return false;
      failureCount += 1;
      if (maxAttempts > 0 && failureCount > maxAttempts) {
        onStep?.({ kind: "exhausted", hasCompany: hasCompany() });
        return hasCompany();
      }
      onStep?.({ kind: "failed", error, waitMs });
    }
    // `wait` may reject on abort. Ignore that, because the loop condition checks the signal.
    await options.wait(waitMs, signal).catch(() => undefined);
  }
  return false;
}
