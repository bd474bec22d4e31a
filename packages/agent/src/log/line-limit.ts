/**
 * Limits the log lines that other members can cause. Further lines within the period are counted,
 * and the number is logged once.
 *
 * Source: wire specification §13 (logs are rate-limited).
 */

interface Period {
  readonly startMs: number;
  shownCount: number;
  hiddenCount: number;
}

/** Counts the lines of each kind separately. */
export class LineLimit {
  readonly #lineCount: number;
  readonly #windowMs: number;
  readonly #periods = new Map<string, Period>();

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
    const period = this.#periods.get(kind);
    if (period === undefined || period.shownCount < this.#lineCount) return false;
    if (nowMs - period.startMs >= this.#windowMs) return false;
    period.hiddenCount += 1;
    return true;
  }

  /**
   * Asks whether one more line may appear.
   *
   * @param reportHidden - called before the first line of a new period if lines were hidden before.
   */
  allows(kind: string, nowMs: number, reportHidden: (count: number) => void): boolean {
    if (this.hides(kind, nowMs)) return false;
    let period = this.#periods.get(kind);
    if (period === undefined || nowMs - period.startMs >= this.#windowMs) {
      const hiddenCount = period?.hiddenCount ?? 0;
      period = { startMs: nowMs, shownCount: 0, hiddenCount: 0 };
      this.#periods.set(kind, period);
      if (hiddenCount > 0) reportHidden(hiddenCount);
    }
    period.shownCount += 1;
    return true;
  }
}
