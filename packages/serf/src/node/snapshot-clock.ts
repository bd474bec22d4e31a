/** The injectable clock that schedules snapshot writes. */

/** The clock and the timers, replaceable in tests. */
export interface SnapshotClock {
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Runs `run` once after the given time. @returns a function that cancels it. */
  schedule(afterMs: number, run: () => void): () => void;
}

/** The real clock, backed by Node.js timers. */
export const nodeClock: SnapshotClock = {
  nowMs: () => performance.now(),
  schedule(afterMs, run) {
    const timer = setTimeout(run, afterMs);
    // The timer of the snapshot must not keep the process alive.
    timer.unref();
    return () => clearTimeout(timer);
  },
};
