/**
 * Shares the process between HTTP clients and everything else.
 *
 * Node handles all connections that have data before it looks at its other sockets and timers. So
 * hundreds of costly requests that arrive together would keep an agent from answering pings.
 */

/** How long requests may follow each other without a pause for other work, in milliseconds. */
const TURN_MS = 10;

export class Turns {
  /** At most one for each connection. */
  readonly #waiting: (() => void)[] = [];
  /** When the first request in this round of the event loop began. */
  #begunMs: number | undefined;

  /** Resolves when a request may be handled: at once, unless others have used up this round. */
  take(): Promise<void> {
    this.#begunMs ??= this.#begin();
    if (this.#waiting.length === 0 && performance.now() - this.#begunMs < TURN_MS) {
      return Promise.resolve();
    }
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #begin(): number {
    setImmediate(() => {
      const next = this.#waiting.shift();
      this.#begunMs = next === undefined ? undefined : this.#begin();
      next?.();
    });
    return performance.now();
  }
}
