/**
 * Holds an instance that keeps changing between usable and not usable, since each such change may
 * reload the servers of all members. It has no clock: times are monotonic milliseconds.
 */

/** An instance is held at this many changes … */
const CHANGE_COUNT = 6;
/** … within this time. */
const WINDOW_MS = 60_000;
/**
 * How long a held instance must stay as it is. It is a third of the window, so that one that fails
 * again after each release still changes at most six times a minute.
 */
const STABLE_MS = 20_000;

/** The recent changes of one instance. */
export class FlapHold {
  #changeTimesMs: readonly number[] = [];
  #releaseMs: number | undefined;

  /** When the hold ends unless the instance changes again; `undefined` if it is not held. */
  get releaseMs(): number | undefined {
    return this.#releaseMs;
  }

  observeChange(nowMs: number): void {
    this.#count(nowMs);
    if (this.#releaseMs !== undefined || this.#changeTimesMs.length === CHANGE_COUNT) {
      this.#releaseMs = nowMs + STABLE_MS;
    }
  }

  /** Ends the hold if its time has come. Others see that as one more change. */
  observeTime(nowMs: number): void {
    if (this.#releaseMs === undefined || nowMs < this.#releaseMs) return;
    this.#releaseMs = undefined;
    this.#count(nowMs);
  }

  #count(nowMs: number): void {
    const recent = this.#changeTimesMs.filter((timeMs) => nowMs - timeMs <= WINDOW_MS);
    this.#changeTimesMs = [...recent, nowMs].slice(-CHANGE_COUNT);
  }
}
