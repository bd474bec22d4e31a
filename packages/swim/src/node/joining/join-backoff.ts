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
  | { readonly kind: "exhausted"; readonly hasPeers: boolean };

/** The interval, timer and jitter source of a retry loop. */
export interface RetryTiming {
  readonly intervalMs: number;
  /** Sleeps for `ms`, or until the signal aborts. */
  readonly wait: (ms: number, signal: AbortSignal) => Promise<unknown>;
  /** Returns numbers in [0, 1). */
  readonly random: () => number;
}

interface JoinAttemptsOptions extends RetryTiming {
  /**
   * Makes one attempt. Resolves to the number of addresses that responded, or rejects if none did.
   */
  readonly join: () => Promise<number>;
  /** Whether the member has a live peer, including a peer that was found outside this loop. */
  readonly hasPeers: () => boolean;
  /** Decides whether to stop after a successful attempt. Default: `hasPeers`. */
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
 * The delays between consecutive failures. The first ten delays equal the interval. Later delays
 * double up to eight times the interval, with ±25% jitter so that members do not retry in lockstep.
 */
export class JoinBackoff {
  readonly #timing: RetryTiming;
  #failureCount = 0;
  #factor = 1;
  #endLongWait: (() => void) | undefined;

  constructor(timing: RetryTiming) {
    this.#timing = timing;
  }

  /** The current delay between attempts. */
  get delayMs(): number {
    return this.#timing.intervalMs * this.#factor;
  }

  /** Counts a failure, and returns the delay before the next attempt. */
  nextDelayMs(): number {
    const { random } = this.#timing;
    this.#failureCount += 1;
    const exponent = this.#failureCount - ATTEMPTS_BEFORE_BACKOFF;
    if (exponent > 0)
      this.#factor = Math.min(MAX_BACKOFF_FACTOR, 2 ** exponent) * (0.75 + random() * 0.5);
    return this.delayMs;
  }

  /** Sleeps for `ms`, or until the signal aborts. */
  async wait(ms: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const waiting = new AbortController();
    const end = (): void => waiting.abort();
    this.#endLongWait = ms > this.#timing.intervalMs ? end : undefined;
    signal.addEventListener("abort", end);
    // `wait` may reject on abort. Ignore that, because the callers check their signal.
    await this.#timing.wait(ms, waiting.signal).catch(() => undefined);
    signal.removeEventListener("abort", end);
  }

  /** Returns to the fixed interval, and ends the current wait if it is longer than that. */
  reset(): void {
    this.#failureCount = 0;
    this.#factor = 1;
    this.#endLongWait?.();
  }
}

/** Resolves to true once the member has joined, or to false if it gives up or the signal aborts. */
export async function joinWithBackoff(
  options: JoinAttemptsOptions,
  backoff: JoinBackoff = new JoinBackoff(options),
): Promise<boolean> {
  const { hasPeers, maxAttempts, onStep, signal } = options;
  const { isDone = hasPeers } = options;
  let failureCount = 0;
  while (!signal.aborted) {
    let waitMs: number;
    try {
      onStep?.({ kind: "started" });
      const count = await options.join();
      onStep?.({ kind: "answered", count });
      if (isDone()) return true;
      waitMs = backoff.nextDelayMs();
      onStep?.({ kind: "only-itself", waitMs });
    } catch (error) {
      // An abort is not a failed attempt. It means that another join has succeeded or that the
      // member is leaving.
      if (signal.aborted) return false;
      failureCount += 1;
      if (maxAttempts > 0 && failureCount > maxAttempts) {
        onStep?.({ kind: "exhausted", hasPeers: hasPeers() });
        return hasPeers();
      }
      waitMs = backoff.nextDelayMs();
      onStep?.({ kind: "failed", error, waitMs });
    }
    await backoff.wait(waitMs, signal);
  }
  return false;
}
