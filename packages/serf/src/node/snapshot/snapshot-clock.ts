/** The injectable clock that schedules snapshot writes. */

/** The time source and timers that the snapshot file uses. Tests can replace them. */
export interface SnapshotClock {
  /** Returns the time on a monotonic clock, in milliseconds. */
  nowMs(): number;
  /** Calls `run` once after `afterMs` milliseconds. Returns a function that cancels the call. */
  schedule(afterMs: number, run: () => void): () => void;
}

/** The real clock, backed by Node.js timers. */
export const nodeClock: SnapshotClock = {
  nowMs: () => performance.now(),
  schedule(afterMs, run) {
    const timer = setTimeout(run, afterMs);
    // A pending snapshot write must not keep the process alive.
    timer.unref();
    return () => clearTimeout(timer);
  },
};
