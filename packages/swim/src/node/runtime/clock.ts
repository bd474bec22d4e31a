/** The time of a member. Code that takes its timers from here also runs on a test network. */
import { performance } from "node:perf_hooks";
import { startLongTimer, type LongTimer } from "./long-timer.ts";

/** A time, and timers that follow it. */
export interface Clock {
  /** Monotonic milliseconds, with fractions. */
  nowMs(): number;
  /** Calls back once, after `delayMs`, and never during this call. */
  startTimer(callback: () => void, delayMs: number): LongTimer;
}

/** Real time. */
export const systemClock: Clock = {
  nowMs: () => performance.now(),
  startTimer: (callback, delayMs) => startLongTimer(callback, delayMs),
};
