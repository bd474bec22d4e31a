/**
 * Writes lines to a program that may stop and restart: a syslog daemon, or a program that sends to
 * it.
 * Lines wait while the program is away, up to a limit. Dropped lines are counted, and the number is
 * written in a line of its own.
 */
import type { Writable } from "node:stream";
import { BoundedQueue } from "@x/swim/queue/internal";

/** How many bytes may wait. Further lines are dropped and counted. */
export const PENDING_BYTES_LIMIT: number = 1024 * 1024;
/** Wait before a lost output is opened again, in milliseconds. */
const REOPEN_DELAY_MS = 1_000;

/** What a {@link ReconnectingWriter} needs. */
export interface ReconnectingWriterOptions {
  /** Opens the output again. The stream must emit `close` when its reader is gone. */
  readonly reopen: () => Promise<Writable>;
  readonly lossLine: (count: number) => string;
}

/** Writes lines in order, each once, unless the reader stops in the middle. */
export class ReconnectingWriter {
  readonly #options: ReconnectingWriterOptions;
  #output: Writable | undefined;
  /** Lines that the system has not accepted yet, oldest first. */
  readonly #pending = new BoundedQueue<string>({ bytes: PENDING_BYTES_LIMIT });
  /** How many of these were passed to the current output, counted from the first. */
  #inFlightCount = 0;
  #droppedCount = 0;
  #isClosed = false;

  constructor(output: Writable, options: ReconnectingWriterOptions) {
    this.#options = options;
    this.#attach(output);
  }

  /** @param line - including its newline. */
  write(line: string): void {
    if (this.#isClosed) return;
    const bytes = Buffer.byteLength(line);
    if (!this.#pending.hasRoom(bytes)) {
      this.#droppedCount += 1;
      return;
    }
    if (this.#droppedCount > 0) {
      const lossLine = this.#options.lossLine(this.#droppedCount);
      this.#droppedCount = 0;
      this.#pending.add(lossLine, Buffer.byteLength(lossLine));
    }
    this.#pending.add(line, bytes);
    this.#flush();
  }

  /** Closes the output after it has accepted the waiting lines. */
  close(): void {
    this.#isClosed = true;
    this.#output?.end();
  }

  #attach(output: Writable): void {
    this.#output = output;
    this.#inFlightCount = 0;
    // The `close` event handles the loss, so the error itself is not needed.
    output.on("error", () => {});
    output.once("close", () => {
      this.#output = undefined;
      this.#reopenLater();
    });
    this.#flush();
  }

  #flush(): void {
    const output = this.#output;
    if (output === undefined || !output.writable) return;
    for (const line of this.#pending.peek(this.#inFlightCount)) {
      this.#inFlightCount += 1;
      output.write(line, (error) => {
        if (this.#output !== output || (error !== null && error !== undefined)) return;
        this.#pending.take();
        this.#inFlightCount -= 1;
      });
    }
  }

  #reopenLater(): void {
    if (this.#isClosed) return;
    setTimeout(() => {
      if (this.#isClosed) return;
      this.#options.reopen().then(
        (output) => {
          if (this.#isClosed) output.destroy();
          else this.#attach(output);
        },
        () => this.#reopenLater(),
      );
    }, REOPEN_DELAY_MS).unref();
  }
}
