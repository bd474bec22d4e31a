/** Counts the open streams and queries. A client that goes gives its slot back. */
import type { RecordSource } from "../records/record-feed.ts";
import { HttpProblem } from "./problem.ts";

export class StreamSlots {
  readonly #limit: number;
  #count = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /**
   * Opens a source if there is room for it. It is released as soon as the client has gone.
   *
   * @throws {HttpProblem} 503 if there is no room.
   */
  async hold<Source extends RecordSource>(
    open: () => Source | Promise<Source>,
    gone: AbortSignal,
  ): Promise<HeldSource<Source>> {
    if (this.#count >= this.#limit) {
      const text = `${this.#limit} streams are open, as many as there may be: close one, or ask another agent`;
      throw new HttpProblem(503, text);
    }
    this.#count += 1;
    let source: Source;
    try {
      source = await open();
    } catch (error) {
      this.#count -= 1;
      throw error;
    }
    let isHeld = true;
    const release = (): void => {
      if (!isHeld) return;
      isHeld = false;
      this.#count -= 1;
      gone.removeEventListener("abort", release);
      source.close();
    };
    if (gone.aborted) release();
    else gone.addEventListener("abort", release);
    return { source, release };
  }
}

/** An open source. */
export interface HeldSource<Source extends RecordSource = RecordSource> {
  readonly source: Source;
  /** Closes the source, and frees its slot. Further calls do nothing. */
  readonly release: () => void;
}
