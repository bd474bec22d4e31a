/**
 * Timers for any length of time.
 *
 * Node fires a timer of more than 2^31 − 1 ms (24.8 days) at once. So use these timers for every time that an
 * operator can set, such as a handler's time limit or a retry interval.
 */

/** The longest time of Node's own timers. */
const LONGEST_WAIT_MS = 2_147_483_647;

/** A running timer. @internal */
export interface LongTimer {
  /** Cancels the timer. Does nothing if the callback has run. */
  cancel(): void;
}

/** Options of a timer. @internal */
export interface LongTimerOptions {
  /** Whether the timer keeps the process running. Default true, as with `setTimeout`. */
  readonly keepsAlive?: boolean;
}

/**
 * Calls back once, after `delayMs`.
 *
 * @internal
 * @param delayMs - `Infinity` waits for ever.
 * @throws {RangeError} if `delayMs` is not a number.
 */
export function startLongTimer(
  callback: () => void,
  delayMs: number,
  { keepsAlive = true }: LongTimerOptions = {},
): LongTimer {
  if (Number.isNaN(delayMs)) throw new RangeError("delayMs must be a number, not NaN");
  let leftMs = delayMs;
  let timer: NodeJS.Timeout | undefined;
  const wait = (): void => {
    const partMs = Math.min(leftMs, LONGEST_WAIT_MS);
    leftMs -= partMs;
    timer = setTimeout(leftMs > 0 ? wait : callback, partMs);
    if (!keepsAlive) timer.unref();
  };
  wait();
  return { cancel: () => clearTimeout(timer) };
}

/**
 * Resolves after `delayMs`, or at once when `signal` is aborted.
 *
 * @internal
 * @param startTimer - that of a test network, if its time counts.
 * @returns whether the whole time has passed.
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
