/** Limits concurrent streams and queries. A slot is freed when its client disconnects. */
import type { RecordSource } from "../records/record-feed.ts";
import { readersShare } from "./http-limits.ts";
import { HttpProblem } from "./problem-details.ts";

export interface Closable {
  close(): void;
}

export class StreamLimiter {
  readonly #limit: number;
  readonly #readerLimit: number;
  #count = 0;
  #readerCount = 0;

  constructor(limit: number) {
    this.#limit = limit;
    this.#readerLimit = readersShare(limit);
  }

  /**
   * Takes a slot and opens a source. Both are released when the client disconnects.
   *
   * @throws {HttpProblem} 503 if no slot is free.
   */
  async hold<Source extends Closable>(
    open: () => Source | Promise<Source>,
    { disconnected, isReader }: { readonly disconnected: AbortSignal; readonly isReader: boolean },
  ): Promise<HeldSource<Source>> {
    if (this.#count >= this.#limit) {
      const text = `The limit of ${this.#limit} open streams has been reached: close a stream, or use another agent`;
      throw new HttpProblem(503, text);
    }
    if (isReader && this.#readerCount >= this.#readerLimit) {
      const text = `The read and services tokens have reached their shared limit of ${this.#readerLimit} streams: close a stream, or use another agent`;
      throw new HttpProblem(503, text);
    }
    const count = (change: 1 | -1): void => {
      this.#count += change;
      if (isReader) this.#readerCount += change;
    };
    count(1);
    let source: Source;
    try {
      source = await open();
    } catch (error) {
      count(-1);
      throw error;
    }
    let isHeld = true;
    const release = (): void => {
      if (!isHeld) return;
      isHeld = false;
      count(-1);
      disconnected.removeEventListener("abort", release);
      source.close();
    };
    if (disconnected.aborted) release();
    else disconnected.addEventListener("abort", release);
    return { source, release };
  }
}

/** An open record source that occupies a slot in the `StreamLimiter`. */
export interface HeldSource<Source extends Closable = RecordSource> {
  readonly source: Source;
  /** Closes the source, and frees its slot. Further calls do nothing. */
  readonly release: () => void;
}
