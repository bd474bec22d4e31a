/**
 * Cooperative time slicing for HTTP requests.
 *
 * Node handles every readable connection before it polls again or runs timers. Without yielding, a
 * burst of expensive requests would stop the agent from responding to pings.
 */

/** How long requests may run back to back before yielding to the event loop. */
const TIME_SLICE_MS = 10;

export class TimeSlicer {
  /**
   * When the current time slice began. The first request in each event loop iteration starts a
   * slice.
   */
  #sliceStartMs: number | undefined;

  /** Resolves immediately if the current slice has time left, and otherwise waits in FIFO order. */
  async take(): Promise<void> {
    for (;;) {
      this.#sliceStartMs ??= this.#begin();
      if (performance.now() - this.#sliceStartMs < TIME_SLICE_MS) return;
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /**
   * Yields to the event loop, and then waits for a time slice.
   *
   * If many requests were waiting for the same data, this makes them resume one at a time. Each
   * response is then counted against the memory budget for unread responses before the next
   * response is built.
   */
  async yieldThenTake(): Promise<void> {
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
