/**
 * Exposes the acks and responses of a query as a replayable async iterable.
 *
 * All items are retained, so an iterator that starts late still sees them all. Memory is bounded,
 * because the core accepts only one ack and one response per member.
 */
import type { QueryHandle } from "../queries/query-sender.ts";
import type { LamportTime } from "../serf-event.ts";
import type { QueryAnswer, RunningQuery } from "./running-serf.ts";

/** A running query that stores every ack and response received so far. */
export class QueryReplyStream implements RunningQuery {
  readonly #signal: AbortSignal | undefined;
  readonly #replies: QueryAnswer[] = [];
  #handle: QueryHandle | undefined;
  #close: () => void = () => undefined;
  #isEnded = false;
  /** The callbacks that resume the iterators waiting for the next ack or response. */
  #wake: (() => void)[] = [];

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /**
   * Attaches this stream to the query that the core has started.
   *
   * @param close - ends the query in the core. It is called if the stream is closed or its signal
   *   aborts.
   */
  begin(handle: QueryHandle, close: () => void): void {
    this.#handle = handle;
    this.#close = close;
    if (!this.#isEnded) this.#signal?.addEventListener("abort", this.#abort, { once: true });
  }

  push(reply: QueryAnswer): void {
    this.#replies.push(reply);
    this.#wakeAll();
  }

  end(): void {
    this.#isEnded = true;
    this.#signal?.removeEventListener("abort", this.#abort);
    this.#wakeAll();
  }

  get id(): number {
    return this.#requireHandle().id;
  }
  get lamportTime(): LamportTime {
    return this.#requireHandle().lamportTime;
  }
  get deadlineMs(): number {
    return this.#requireHandle().deadlineMs;
  }
  get expected(): readonly string[] {
    return this.#requireHandle().expected;
  }

  missing(): readonly string[] {
    return this.#requireHandle().missing();
  }

  close(): void {
    if (!this.#isEnded) this.#close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<QueryAnswer, void, undefined> {
    for (let index = 0; ; index += 1) {
      while (index >= this.#replies.length) {
        this.#signal?.throwIfAborted();
        if (this.#isEnded) return;
        await new Promise<void>((resolve) => this.#wake.push(resolve));
      }
      this.#signal?.throwIfAborted();
      const reply = this.#replies[index];
      if (reply !== undefined) yield reply;
    }
  }

  #requireHandle(): QueryHandle {
    if (this.#handle === undefined) throw new Error("the query has not started");
    return this.#handle;
  }

  #wakeAll(): void {
    const waiting = this.#wake;
    this.#wake = [];
    for (const wake of waiting) wake();
  }

  readonly #abort = (): void => {
    this.close();
    this.#wakeAll();
  };
}
