/**
 * Counts the responses that are on their way over TCP. A leave waits for them, because its datagrams
 * would overtake them, and the requester would then take the request to another member.
 */
import type { SerfContext } from "../serf-context.ts";

/** The responses that their requesters have yet to read. */
export class UnreadResponses {
  readonly #context: SerfContext;
  #count = 0;
  #onAllRead: (() => void) | undefined;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** Counts a response until its query's deadline, or until the returned function is called. */
  add(deadlineMs: number): () => void {
    this.#count += 1;
    return this.#context.timers.waitFor(deadlineMs, () => {
      this.#count -= 1;
      if (this.#count > 0) return;
      const onAllRead = this.#onAllRead;
      this.#onAllRead = undefined;
      onAllRead?.();
    });
  }

  /** Calls `onAllRead` as soon as no response is unread. Only one caller can wait at a time. */
  waitUntilRead(onAllRead: () => void): void {
    if (this.isEmpty) onAllRead();
    else this.#onAllRead = onAllRead;
  }
}
