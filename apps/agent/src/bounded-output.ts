/** Keeps a reader that hangs, such as a pager or a log collector, from filling the agent's memory. */

/** How much may wait for the reader. Further lines are dropped and counted. */
export const OUTPUT_BYTES_LIMIT: number = 4 * 1024 * 1024;

/** The part of `process.stdout` and `process.stderr` that is used here. */
export interface OutputStream {
  write(text: string, written: () => void): unknown;
  on(event: "error", listener: () => void): unknown;
}

/** Writes whole lines to a stream. If its reader has ended, the agent continues. */
export class BoundedOutput {
  readonly #stream: OutputStream;
  readonly #onLoss: (lineCount: number) => void;
  #waitingLength = 0;
  #lostCount = 0;

  /** @param onLoss - called when the reader has caught up, if lines were dropped. */
  constructor(stream: OutputStream, onLoss: (lineCount: number) => void) {
    this.#stream = stream;
    this.#onLoss = onLoss;
    stream.on("error", () => {});
  }

  write(text: string): void {
    if (this.#waitingLength >= OUTPUT_BYTES_LIMIT) {
      this.#lostCount += Math.max(1, text.split("\n").length - 1);
      return;
    }
    const { length } = text;
    this.#waitingLength += length;
    this.#stream.write(text, () => {
      this.#waitingLength -= length;
      if (this.#waitingLength === 0 && this.#lostCount > 0) this.#tellLoss();
    });
  }

  /** Resolves when the reader has taken everything, or after `limitMs`. */
  written(limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, limitMs);
      this.#stream.write("", () => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  #tellLoss(): void {
    const lineCount = this.#lostCount;
    this.#lostCount = 0;
    this.#onLoss(lineCount);
  }
}
