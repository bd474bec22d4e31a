/** Keeps a reader that hangs, such as a pager or a log collector, from filling the agent's memory. */
import type { Writable } from "node:stream";

/** How much may wait for the reader. Further lines are dropped and counted. */
export const OUTPUT_BYTES_LIMIT: number = 4 * 1024 * 1024;

/** Writes whole lines to a stream. If its reader has ended, the agent continues. */
export class BoundedOutput {
  readonly #stream: Writable;
  readonly #onLoss: (lineCount: number) => void;
  #lostCount = 0;

  /** @param onLoss - called when the reader has caught up, if lines were dropped. */
  constructor(stream: Writable, onLoss: (lineCount: number) => void) {
    this.#stream = stream;
    this.#onLoss = onLoss;
    stream.on("error", () => {});
  }

  write(text: string): void {
    if (this.#stream.writableLength < OUTPUT_BYTES_LIMIT) {
      this.#stream.write(text);
      return;
    }
    if (this.#lostCount === 0) this.#stream.once("drain", () => this.#tellLoss());
    this.#lostCount += Math.max(1, text.split("\n").length - 1);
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
