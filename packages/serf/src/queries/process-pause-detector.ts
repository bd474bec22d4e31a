/**
 * Notices that this member has not run for a while, as when its process was stopped.
 *
 * A query says how long its asker waits, but not when it was sent. What a member reads right after a pause
 * may have waited in its sockets for the whole pause. If that is longer than a query's timeout, the query
 * is not run, unless its asker shows that it still waits, by asking again.
 *
 * Deviation: the reference runs every query, however old.
 */

/** A program that is only busy is late by less. */
const MIN_PAUSE_MS = 1_000;

/** How long it takes to read what has waited in the sockets. */
const BACKLOG_MS = 150;

/** Says whether a query may have waited too long because this member was paused. */
export class ProcessPauseDetector {
  #lastCallMs = -Infinity;
  #pauseMs = 0;
  #resumedMs = -Infinity;

  /** Called whenever the core is entered, before it does anything. A core that is idle is not late. */
  observe(core: { nextDeadlineMs(): number }, nowMs: number): void {
    const silenceMs = nowMs - this.#lastCallMs;
    this.#lastCallMs = nowMs;
    if (silenceMs < MIN_PAUSE_MS) return;
    const lateMs = Math.min(silenceMs, nowMs - core.nextDeadlineMs());
    if (lateMs < MIN_PAUSE_MS) return;
    this.#pauseMs = lateMs;
    this.#resumedMs = nowMs;
  }

  /** Whether a message that is read now may have waited for longer than this. */
  mayHaveWaited(durationMs: number, nowMs: number): boolean {
    return nowMs - this.#resumedMs < BACKLOG_MS && this.#pauseMs > durationMs;
  }
}
