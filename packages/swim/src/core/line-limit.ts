/**
 * A fixed-window rate limiter for log lines. Lines above the limit are counted, and the count is
 * logged once.
 *
 * Source: wire specification §13 (logs are rate-limited).
 */

interface Period {
  readonly startMs: number;
  shownCount: number;
  hiddenCount: number;
  readonly reportHidden: (count: number) => void;
}

/** Counts the lines of each kind separately. */
export class LineLimit {
  readonly #lineCount: number;
  readonly #windowMs: number;
  readonly #periods = new Map<string, Period>();
  /** The earliest end of a period with hidden lines. */
  #reportDueMs = Infinity;

  /** Allows this number of lines, at least one, of each kind within the period. */
  constructor(lineCount: number, windowMs: number) {
    this.#lineCount = lineCount;
    this.#windowMs = windowMs;
  }

  /** How many kinds of lines there were. */
  get kindCount(): number {
    return this.#periods.size;
  }

  has(kind: string): boolean {
    return this.#periods.has(kind);
  }

  /** Counts a line as hidden if the period has no room for it. This is a shortcut before `allows`. */
  hides(kind: string, nowMs: number): boolean {
    this.reportHidden(nowMs);
    const period = this.#periods.get(kind);
    if (period === undefined || period.shownCount < this.#lineCount) return false;
    if (nowMs >= period.startMs + this.#windowMs) return false;
    period.hiddenCount += 1;
    this.#reportDueMs = Math.min(this.#reportDueMs, period.startMs + this.#windowMs);
    return true;
  }

  /**
   * Asks whether one more line may appear.
   *
   * @param reportHidden - if lines were hidden, called before the first line of any kind after the
   *   period.
   */
  allows(kind: string, nowMs: number, reportHidden: (count: number) => void): boolean {
    if (this.hides(kind, nowMs)) return false;
    let period = this.#periods.get(kind);
    if (period === undefined || nowMs >= period.startMs + this.#windowMs) {
      period = { startMs: nowMs, shownCount: 0, hiddenCount: 0, reportHidden };
      this.#periods.set(kind, period);
    }
    period.shownCount += 1;
    return true;
  }

  /** Reports the hidden lines of periods that have ended. `hides` and `allows` do this too. */
  reportHidden(nowMs: number): void {
    if (nowMs < this.#reportDueMs) return;
    this.#reportDueMs = Infinity;
    for (const period of this.#periods.values()) {
      const { hiddenCount, startMs } = period;
      if (hiddenCount === 0) continue;
      if (nowMs < startMs + this.#windowMs) {
        this.#reportDueMs = Math.min(this.#reportDueMs, startMs + this.#windowMs);
        continue;
      }
      period.hiddenCount = 0;
      period.reportHidden(hiddenCount);
    }
  }
}
