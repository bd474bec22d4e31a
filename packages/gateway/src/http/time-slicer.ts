/**
 * Shares the process between HTTP clients and everything else.
 *
 * Node handles all connections that have data before it looks at its other sockets and timers. So
 * hundreds of costly requests that arrive together would keep an agent from answering pings.
 */

/** How long requests may follow each other without a pause for other work, in milliseconds. */
const TIME_SLICE_MS = 10;

export class TimeSlicer {
  /** When the first request in this round of the event loop began. */
  #sliceStartMs: number | undefined;

  /**
   * Resolves when a request may be handled: at once, unless others have used up this round. Those
   * who wait keep their order.
   */
  async take(): Promise<void> {
    for (;;) {
      this.#sliceStartMs ??= this.#begin();
      if (performance.now() - this.#sliceStartMs < TIME_SLICE_MS) return;
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /**
   * As `take`, for a request that has waited for something together with others. It goes on alone
   * until its next wait, so its answer is counted as unread before the next one is made.
   */
  async takeAlone(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    await this.take();
  }

  #begin(): number {
    setImmediate(() => {
      this.#sliceStartMs = undefined;
    });
    return performance.now();
  }
}
