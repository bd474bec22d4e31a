/**
 * The clock abstraction. Code that uses it for timers can run in virtual time on a test network.
 */
import { uptime } from "node:os";
import { performance } from "node:perf_hooks";
import { startLongTimer, type LongTimer } from "./long-timer.ts";
import { SuspendMeter } from "./suspend-meter.ts";

/** A time source with its timers. */
export interface Clock {
  /** Returns monotonic time in fractional milliseconds. */
  nowMs(): number;
  /** Calls `callback` once after `delayMs`. The callback never runs synchronously. */
  startTimer(callback: () => void, delayMs: number): LongTimer;
}

const suspendMeter = new SuspendMeter({
  monotonicMs: () => performance.now(),
  dateMs: () => Date.now(),
  uptimeMs,
});

/**
 * The real monotonic clock. Unlike `performance.now()`, it includes time spent in system suspend.
 */
export const systemClock: Clock = {
  nowMs() {
    const monotonicMs = performance.now();
    return monotonicMs + suspendMeter.suspendedMs(monotonicMs);
  },
  startTimer: (callback, delayMs) => startLongTimer(callback, delayMs),
};

/** Converts a recent `performance.now()` timestamp from a transport to `systemClock` time. */
export function systemTimeOf(performanceMs: number): number {
  return performanceMs + suspendMeter.suspendedMs(performance.now());
}

function uptimeMs(): number {
  try {
    return uptime() * 1_000;
  } catch {
    // A sandbox may block access to the uptime, in which case suspended time is not counted.
    return Number.NaN;
  }
}
