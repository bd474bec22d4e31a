/** A timeout for the application's discovery function, so that one hung call cannot end polling. */
import { durationText } from "../../formatting/duration.ts";
import type { Clock } from "../runtime/clock.ts";

/** The timeout doubles each time it expires, so that a slow function still succeeds. */
const FIRST_TIMEOUT_MS = 30_000;
const MAX_TIMEOUT_MS = 480_000;

/** Wraps `find` so that it rejects on a timeout or abort, even if `find` ignores its signal. */
export function timedDiscovery<Result>(
  find: (signal: AbortSignal) => Result | Promise<Result>,
  clock: Clock,
): (signal: AbortSignal) => Promise<Result> {
  let timeoutMs = FIRST_TIMEOUT_MS;
  return async (signal) => {
    const call = new AbortController();
    const aborted = new Promise<never>((_, reject) =>
      call.signal.addEventListener("abort", () => reject(call.signal.reason)),
    );
    const timer = clock.startTimer(() => {
      call.abort(new Error(`the function timed out after ${durationText(timeoutMs)}`));
      timeoutMs = Math.min(2 * timeoutMs, MAX_TIMEOUT_MS);
    }, timeoutMs);
    const abort = (): void => call.abort(signal.reason);
    signal.addEventListener("abort", abort);
    try {
      return await Promise.race([aborted, find(call.signal)]);
    } finally {
      timer.cancel();
      signal.removeEventListener("abort", abort);
    }
  };
}
