/**
 * How long the server may be silent before the data no longer counts as live. It is measured by the
 * wall clock, because timers stop while a page is frozen or the machine sleeps.
 */
const OVERDUE_MS = 10_000;
/**
 * How often the watchdog checks the clock. A tab that has just woken up therefore has this long to
 * get a response before it shows that it is disconnected.
 */
const CHECK_EVERY_MS = 2_000;

/** Aborts a poll that has stalled. A slow poll continues as long as its responses keep arriving. */
export class PollWatchdog {
  /** The options for each of the poll's requests. */
  readonly options: { readonly signal: AbortSignal; readonly onResponse: () => void };
  readonly #timer: ReturnType<typeof setInterval> | undefined;

  /** @param lastContactMs - when the previous poll ended. `undefined` disables the watchdog. */
  constructor(nowMs: () => number, lastContactMs: number | undefined) {
    const poll = new AbortController();
    let respondedMs: number | undefined;
    this.options = { signal: poll.signal, onResponse: () => void (respondedMs = nowMs()) };
    if (lastContactMs === undefined) return;
    this.#timer = setInterval(() => {
      if (nowMs() - (respondedMs ?? lastContactMs) > OVERDUE_MS) poll.abort();
    }, CHECK_EVERY_MS);
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
