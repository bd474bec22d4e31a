/**
 * Passes events to several readers, of which some may be slow.
 *
 * Every reader has its own queue, with a limit of events and one of bytes. So a slow reader does not delay the others and does not use
 * up memory. Events that do not fit are dropped, and the reader gets an `overflow` item in their place with
 * their number. The order is kept.
 */
import { AsyncQueue, BoundedQueue, type QueueLimits } from "../../core/bounded-queue.ts";

/** A marker delivered in place of dropped events. */
export interface Overflow {
  readonly kind: "overflow";
  /** How many events were dropped at this place, at least 1. */
  readonly droppedCount: number;
}

/** Options for an event consumer. */
export interface SubscribeOptions {
  /**
   * Aborting this signal discards the buffered events and makes the iterator throw `signal.reason`.
   */
  readonly signal?: AbortSignal;
  /**
   * The maximum number of events buffered for this consumer. Default: the member's
   * `eventBufferLimit`.
   */
  readonly bufferLimit?: number;
  /** @internal A reader that does not look at user events leaves the kept ones to the program's first. */
  readonly isBystander?: boolean;
}

/** Options of a buffer. */
export interface EventBufferOptions<Event> {
  /** The most events that wait for one reader. Default 1,024. */
  readonly bufferLimit?: number;
  /** The bytes of an event; the same at each call. Without it, bytes are not limited. */
  readonly sizeOf?: (event: Event) => number;
  /** The most bytes that wait for one reader. Default 16 MiB. */
  readonly bytesLimit?: number;
  /** Called when an event is dropped, with the number of readers that had no room for it. */
  readonly onDrop?: (readerCount: number) => void;
}

const DEFAULT_BUFFER_LIMIT = 1_024;
const DEFAULT_BYTES_LIMIT = 16 * 1_048_576;

/**
 * @internal
 * @example
 * const buffer = new EventBuffer<string>();
 * const reader = buffer.subscribe();
 * buffer.push("joined");
 * for await (const event of reader) console.log(event);
 */
export class EventBuffer<Event> {
  readonly #bufferLimit: number;
  readonly #bytesLimit: number;
  readonly #readers = new Set<Subscription<Event>>();
  readonly #sizeOf: EventBufferOptions<Event>["sizeOf"];
  readonly #onDrop: EventBufferOptions<Event>["onDrop"];
  /** Events from before anybody could subscribe. */
  #earlyEvents: BoundedQueue<Event> | undefined;
  #hasHadReader = false;
  #isClosed = false;

  /** @throws {RangeError} if the limit is not a whole number of at least 1. */
  constructor(options: EventBufferOptions<Event> = {}) {
    this.#bufferLimit = checkedLimit(options.bufferLimit ?? DEFAULT_BUFFER_LIMIT);
    this.#bytesLimit = options.bytesLimit ?? DEFAULT_BYTES_LIMIT;
    this.#sizeOf = options.sizeOf;
    this.#onDrop = options.onDrop;
  }

  /** How many readers there are now. */
  get readerCount(): number {
    return this.#readers.size;
  }

  /** Gives the event to every reader. Never waits. */
  push(event: Event): void {
    const bytes = this.#sizeOf?.(event) ?? 0;
    let droppedCount = 0;
    for (const reader of this.#readers) if (!reader.push(event, bytes)) droppedCount += 1;
    if (droppedCount > 0) this.#onDrop?.(droppedCount);
  }

  /**
   * Keeps an event from before anybody could subscribe, within the limits of a reader. The first reader gets it, and
   * so do those that subscribe together with it, before any `await`. After that, this does nothing.
   */
  keep(event: Event): void {
    if (this.#hasHadReader) return;
    this.#earlyEvents ??= new BoundedQueue({ count: this.#bufferLimit, bytes: this.#bytesLimit });
    this.#earlyEvents.offer(event, this.#sizeOf?.(event));
  }

  /**
   * Creates a reader. It collects events from now on, even before the first read.
   *
   * Its queue is freed when the loop ends, when the signal aborts, or when the buffer is closed and all
   * waiting events have been read.
   *
   * @throws {RangeError} if the limit is not a whole number of at least 1.
   */
  subscribe(options: SubscribeOptions = {}): AsyncIterableIterator<Event | Overflow> {
    const count = checkedLimit(options.bufferLimit ?? this.#bufferLimit);
    const limits = { count, bytes: this.#bytesLimit };
    const reader = new Subscription<Event>(limits, options.signal, () =>
      this.#readers.delete(reader),
    );
    if (options.signal?.aborted !== true && options.isBystander !== true)
      this.#replayEarlyEvents(reader);
    if (this.#isClosed) reader.end();
    else if (options.signal?.aborted !== true) this.#readers.add(reader);
    return reader;
  }

  /** Ends all readers, after they have read the waiting events. Idempotent. */
  close(): void {
    this.#isClosed = true;
    for (const reader of this.#readers) reader.end();
    this.#readers.clear();
  }

  #replayEarlyEvents(reader: Subscription<Event>): void {
    this.#hasHadReader = true;
    if (this.#earlyEvents === undefined) return;
    const { droppedCount } = this.#earlyEvents;
    for (const event of this.#earlyEvents.peek()) reader.push(event, this.#sizeOf?.(event) ?? 0);
    if (droppedCount > 0) reader.noteDropped(droppedCount);
    queueMicrotask(() => (this.#earlyEvents = undefined));
  }
}

function checkedLimit(limit: number): number {
  if (!Number.isInteger(limit) || limit < 1) {
    throw new RangeError(`bufferLimit must be an integer >= 1, got ${limit}`);
  }
  return limit;
}

/** The queue of one reader. */
class Subscription<Event> implements AsyncIterableIterator<Event | Overflow> {
  readonly #queue: AsyncQueue<Event | Overflow>;
  readonly #signal: AbortSignal | undefined;
  readonly #unsubscribe: () => void;
  /** The last overflow. It counts further events as long as it is the newest item that waits. */
  #overflow = { kind: "overflow" as const, droppedCount: 0 };

  constructor(limits: QueueLimits, signal: AbortSignal | undefined, unsubscribe: () => void) {
    this.#queue = new AsyncQueue(limits);
    this.#signal = signal;
    this.#unsubscribe = unsubscribe;
    if (signal?.aborted !== true) signal?.addEventListener("abort", this.#abort, { once: true });
  }

  /** @returns false if the event was dropped. */
  push(event: Event, bytes: number): boolean {
    if (this.#queue.offer(event, bytes) === "queued") return true;
    this.noteDropped(1);
    return false;
  }

  noteDropped(count: number): void {
    if (this.#queue.waiting.newest !== this.#overflow) {
      this.#overflow = { kind: "overflow", droppedCount: 0 };
      this.#queue.waiting.add(this.#overflow);
    }
    this.#overflow.droppedCount += count;
  }

  end(): void {
    this.#signal?.removeEventListener("abort", this.#abort);
    this.#queue.end();
  }

  next(): Promise<IteratorResult<Event | Overflow>> {
    if (this.#signal?.aborted === true) return Promise.reject(this.#signal.reason);
    return this.#queue.next();
  }

  /** Called by `break` and `return` in a `for await`. */
  return(): Promise<IteratorResult<Event | Overflow>> {
    this.#queue.waiting.clear();
    this.end();
    this.#unsubscribe();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  readonly #abort = (): void => {
    this.#queue.end({ reason: this.#signal?.reason });
    void this.return();
  };
}
