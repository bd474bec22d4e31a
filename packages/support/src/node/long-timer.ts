/**
 * Timers that support arbitrarily long delays.
 *
 * Node fires a timer immediately if its delay exceeds 2^31 − 1 ms (24.8 days). Use these timers for
 * any duration that an operator can configure, such as a handler timeout or retry interval.
 */

/** The maximum delay that `setTimeout` supports. */
const MAX_TIMER_MS = 2_147_483_647;

/**
 * A running timer.
 *
 * @internal
 * @inline
 */
export interface LongTimer {
  /** Cancels the timer. Does nothing if the callback has run. */
  cancel(): void;
}

/** Options for `startLongTimer`. */
export interface LongTimerOptions {
  /** Whether the timer keeps the process running. Default true, as with `setTimeout`. */
  readonly keepsAlive?: boolean;
}

/**
 * Calls `callback` once after `delayMs`.
 *
 * @param delayMs - may be `Infinity`, in which case the timer never fires.
 * @throws {RangeError} if `delayMs` is `NaN`.
 */
export function startLongTimer(
  callback: () => void,
  delayMs: number,
  { keepsAlive = true }: LongTimerOptions = {},
): LongTimer {
  if (Number.isNaN(delayMs)) throw new RangeError("delayMs must be a number, not NaN");
  let remainingMs = delayMs;
  let timer: NodeJS.Timeout | undefined;
  const wait = (): void => {
    const partMs = Math.min(remainingMs, MAX_TIMER_MS);
    remainingMs -= partMs;
    timer = setTimeout(remainingMs > 0 ? wait : callback, partMs);
    if (!keepsAlive) timer.unref();
  };
  wait();
  return { cancel: () => clearTimeout(timer) };
}

/**
 * Sleeps for `delayMs`, or until `signal` aborts.
 *
 * @param startTimer - the timer implementation, which can be replaced to use virtual time.
 * @returns true if the delay elapsed, or false if the signal aborted.
 */
export function longDelay(
  delayMs: number,
  signal?: AbortSignal,
  startTimer: (callback: () => void, delayMs: number) => LongTimer = startLongTimer,
): Promise<boolean> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) {
      resolve(false);
      return;
    }
    const stop = (): void => {
      timer.cancel();
      resolve(false);
    };
    const timer = startTimer(() => {
      signal?.removeEventListener("abort", stop);
      resolve(true);
    }, delayMs);
    signal?.addEventListener("abort", stop, { once: true });
  });
}
