/**
 * Writes the agent's standard output or standard error.
 *
 * Node keeps in memory what a pipe or a socket does not take, so a pager or a log collector that
 * hangs needs a limit. Files and terminals are written synchronously: no text waits for them, but a
 * terminal that was stopped with Ctrl-S stops the agent too.
 *
 * Source: Node's documentation, "A note on process I/O".
 */

/** How much may wait for the reader. Further lines are dropped and counted. */
export const OUTPUT_BYTES_LIMIT: number = 4 * 1024 * 1024;

/** The part of `process.stdout` and `process.stderr` that is used here. */
export interface OutputStream {
  write(text: string, written: () => void): unknown;
  on(event: "error", listener: () => void): unknown;
}

/** Writes whole lines to a stream. If its reader hangs or has ended, the agent continues. */
export class BoundedOutput {
  readonly #stream: OutputStream;
  readonly #onLoss: (lineCount: number) => void;
  #batch = "";
  #waitingLength = 0;
  #droppedCount = 0;

  /** @param onLoss - called when the reader has caught up, if lines were dropped. */
  constructor(stream: OutputStream, onLoss: (lineCount: number) => void) {
    this.#stream = stream;
    this.#onLoss = onLoss;
    stream.on("error", () => {});
  }

  /**
   * Writes at the end of this turn of the event loop, with all other text of the turn. The lines
   * about 10,000 new members take 5 ms of processor time in one write, and 115 ms one by one.
   */
  write(text: string): void {
    if (this.#batch === "") setImmediate(() => this.flush());
    this.#batch += text;
  }

  /** Writes the text of this turn now. */
  flush(): void {
    const text = this.#batch;
    this.#batch = "";
    if (text === "") return;
    if (this.#waitingLength >= OUTPUT_BYTES_LIMIT) {
      this.#droppedCount += Math.max(1, text.split("\n").length - 1);
      return;
    }
    const { length } = text;
    this.#waitingLength += length;
    this.#stream.write(text, () => {
      this.#waitingLength -= length;
      if (this.#waitingLength === 0 && this.#droppedCount > 0) this.#reportDroppedLines();
    });
  }

  /** Resolves when the reader has taken everything, or after `limitMs`. */
  written(limitMs: number): Promise<void> {
    this.flush();
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, limitMs);
      this.#stream.write("", () => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  #reportDroppedLines(): void {
    const lineCount = this.#droppedCount;
    this.#droppedCount = 0;
    this.#onLoss(lineCount);
  }
}
