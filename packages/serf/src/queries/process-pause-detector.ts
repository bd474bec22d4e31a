/**
 * Detects process pauses, such as SIGSTOP, so that expired queries are not run after resuming.
 *
 * A query carries a timeout but no send time. A query that is read just after a pause may have been
 * in the socket buffer for the whole pause. If the pause exceeded the query's timeout, the query
 * runs only if it is retransmitted, which shows that the requester is still waiting.
 *
 * Deviation: HashiCorp Serf runs every query, regardless of its age.
 */

/**
 * How overdue a timer must be to count as a process pause. A shorter delay is attributed to a busy
 * process.
 */
const MIN_PAUSE_MS = 1_000;

/**
 * For this long after a process pause, a received message is assumed to have waited in the socket
 * buffer during the pause.
 */
const BACKLOG_MS = 150;

/** Detects a pause by measuring how overdue the core's next timer is. */
export class ProcessPauseDetector {
  #lastCallMs = -Infinity;
  #pauseMs = 0;
  #resumedMs = -Infinity;

  /**
   * Checks whether the process has just resumed from a pause. Call this first whenever the driver
   * calls into the core. A long gap between calls is not enough, because the core may simply have
   * been idle. One of the core's timers must be overdue too.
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

  /**
   * Returns whether a message that is read now may have waited longer than `durationMs` in the
   * socket buffer while the process was paused.
   */
  mayHaveWaited(durationMs: number, nowMs: number): boolean {
    return nowMs - this.#resumedMs < BACKLOG_MS && this.#pauseMs > durationMs;
  }
}
