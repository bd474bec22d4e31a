/**
 * A fixed-window rate limiter for log lines. Lines above the limit are counted, and the count is
 * logged once.
 *
 * Source: wire specification §13 (logs are rate-limited).
 */

interface RateWindow {
  readonly startMs: number;
  shownCount: number;
  hiddenCount: number;
  readonly reportHidden: (count: number) => void;
}

/** Rate-limits log lines, with a separate window for each kind of line. */
export class LineLimit {
  readonly #lineCount: number;
  readonly #windowMs: number;
  readonly #windows = new Map<string, RateWindow>();
  /**
   * The earliest time at which a window with suppressed lines ends and their count can be reported.
   */
  #reportDueMs = Infinity;

  /** Allows `lineCount` lines of each kind per window. `lineCount` must be at least 1. */
  constructor(lineCount: number, windowMs: number) {
    this.#lineCount = lineCount;
    this.#windowMs = windowMs;
  }

  /** The number of distinct kinds seen so far. */
  get kindCount(): number {
    return this.#windows.size;
  }

  has(kind: string): boolean {
    return this.#windows.has(kind);
  }

  /**
   * Whether a line of this kind must be suppressed because its rate limit has been reached. If so,
   * counts the line as suppressed. Use this as a cheap check before `allows`.
   */
  hides(kind: string, nowMs: number): boolean {
    this.reportHidden(nowMs);
    const window = this.#windows.get(kind);
    if (window === undefined || window.shownCount < this.#lineCount) return false;
    if (nowMs >= window.startMs + this.#windowMs) return false;
    window.hiddenCount += 1;
    this.#reportDueMs = Math.min(this.#reportDueMs, window.startMs + this.#windowMs);
    return true;
  }

  /**
   * Counts a line and returns whether it may be logged.
   *
   * @param reportHidden - receives the number of suppressed lines, if any. It is called when the
   *   next line of any kind arrives after the window has ended.
   */
  allows(kind: string, nowMs: number, reportHidden: (count: number) => void): boolean {
    if (this.hides(kind, nowMs)) return false;
    let window = this.#windows.get(kind);
    if (window === undefined || nowMs >= window.startMs + this.#windowMs) {
      window = { startMs: nowMs, shownCount: 0, hiddenCount: 0, reportHidden };
      this.#windows.set(kind, window);
    }
    window.shownCount += 1;
    return true;
  }

  /**
   * For each rate limit window that has ended, reports how many lines it suppressed. `hides` and
   * `allows` call this automatically.
   */
  reportHidden(nowMs: number): void {
    if (nowMs < this.#reportDueMs) return;
    this.#reportDueMs = Infinity;
    for (const window of this.#windows.values()) {
      const { hiddenCount, startMs } = window;
      if (hiddenCount === 0) continue;
      if (nowMs < startMs + this.#windowMs) {
        this.#reportDueMs = Math.min(this.#reportDueMs, startMs + this.#windowMs);
        continue;
      }
      window.hiddenCount = 0;
      window.reportHidden(hiddenCount);
    }
  }
}
