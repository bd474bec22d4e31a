/**
 * Detects process pauses, such as SIGSTOP, so that expired queries are not run after resuming.
 *
 * A query carries a timeout but no send time. A query that is read just after a pause may have been
 * in the socket buffer for the whole pause. If the pause exceeded the query's timeout, the query
 * runs only if it is retransmitted, which shows that the requester is still waiting.
 *
 * Deviation: HashiCorp Serf runs every query, regardless of its age.
 */

/** Delays shorter than this are attributed to a busy process rather than a pause. */
const MIN_PAUSE_MS = 1_000;

/** The time allowed for draining the socket buffers after a pause. */
const BACKLOG_MS = 150;

/** Detects a pause by measuring how overdue the core's next timer is. */
export class ProcessPauseDetector {
  #lastCallMs = -Infinity;
  #pauseMs = 0;
  #resumedMs = -Infinity;

  /**
   * Checks for a pause. Must be called first on every entry into the core. A long gap between calls
   * counts as a pause only if a timer is overdue, because the core may simply have been idle.
   */
  observe(core: { nextDeadlineMs(): number }, nowMs: number): void {
    const silenceMs = nowMs - this.#lastCallMs;
    this.#lastCallMs = nowMs;
    if (silenceMs < MIN_PAUSE_MS) return;
    const lateMs = Math.min(silenceMs, nowMs - core.nextDeadlineMs());
    if (lateMs < MIN_PAUSE_MS) return;
    this.#pauseMs = lateMs;
    this.#resumedMs = nowMs;
  }

  /** Returns whether a pause may have delayed a message read now by more than `durationMs`. */
  mayHaveWaited(durationMs: number, nowMs: number): boolean {
    return nowMs - this.#resumedMs < BACKLOG_MS && this.#pauseMs > durationMs;
  }
}
