/** The time of a member. Code that takes its timers from here also runs on a test network. */
import { uptime } from "node:os";
import { performance } from "node:perf_hooks";
import { startLongTimer, type LongTimer } from "./long-timer.ts";
import { SuspendMeter } from "./suspend-meter.ts";

/** A time source with its timers. */
export interface Clock {
  /** Monotonic milliseconds, with fractions. */
  nowMs(): number;
  /** Calls back once, after `delayMs`, and never during this call. */
  startTimer(callback: () => void, delayMs: number): LongTimer;
}

const suspendMeter = new SuspendMeter({
  monotonicMs: () => performance.now(),
  dateMs: () => Date.now(),
  uptimeMs,
});

/** Real time. Unlike `performance.now()`, it goes on while the machine is suspended. */
export const systemClock: Clock = {
  nowMs() {
    const monotonicMs = performance.now();
    return monotonicMs + suspendMeter.suspendedMs(monotonicMs);
  },
  startTimer: (callback, delayMs) => startLongTimer(callback, delayMs),
};

/** The time of `systemClock` for a recent value of `performance.now()`, as a transport gives it. */
export function systemTimeOf(performanceMs: number): number {
  return performanceMs + suspendMeter.suspendedMs(performance.now());
}

function uptimeMs(): number {
  try {
    return uptime() * 1_000;
  } catch {
    // A sandbox may forbid it. The clock then stands still during a suspend.
    return Number.NaN;
  }
}
