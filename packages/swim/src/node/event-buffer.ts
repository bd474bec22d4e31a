/**
 * Passes events to several readers, of which some may be slow.
 *
 * Every reader has its own queue, with a limit of events and one of bytes. So a slow reader does not delay the others and does not use
 * up memory. Events that do not fit are dropped, and the reader gets an `overflow` item in their place with
 * their number. The order is kept.
 */

/** Takes the place of events that were dropped. */
export interface Overflow {
  readonly kind: "overflow";
  /** How many events were dropped at this place, at least 1. */
  readonly droppedCount: number;
}

/** Options of one reader. */
export interface SubscribeOptions {
  /** Aborting frees the queue and makes the iteration throw `signal.reason`. */
  readonly signal?: AbortSignal;
  /** The most events that wait for this reader. Default: the limit of the buffer. */
  readonly bufferLimit?: number;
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

interface ReaderLimits<Event> {
  readonly count: number;
  readonly bytes: number;
  readonly sizeOf: (event: Event) => number;
}

/**
 * @internal
 * @example
 * const buffer = new EventBuffer<string>();
 * const reader = buffer.subscribe();
 * buffer.push("joined");
 * for await (const event of reader) console.log(event);
 */
export class EventBuffer<Event> {
  readonly #limits: ReaderLimits<Event>;
  readonly #readers = new Set<Reader<Event>>();
  readonly #onDrop: EventBufferOptions<Event>["onDrop"];
  #isClosed = false;

  /** @throws {RangeError} if the limit is not a whole number of at least 1. */
  constructor(options: EventBufferOptions<Event> = {}) {
    const { bufferLimit = DEFAULT_BUFFER_LIMIT, bytesLimit = DEFAULT_BYTES_LIMIT } = options;
    const { sizeOf = () => 0 } = options;
    this.#limits = { count: checkedLimit(bufferLimit), bytes: bytesLimit, sizeOf };
    this.#onDrop = options.onDrop;
  }

  /** How many readers there are now. */
  get readerCount(): number {
    return this.#readers.size;
  }

  /** Gives the event to every reader. Never waits. */
  push(event: Event): void {
    let droppedCount = 0;
    for (const reader of this.#readers) if (!reader.push(event)) droppedCount += 1;
    if (droppedCount > 0) this.#onDrop?.(droppedCount);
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
    const limits = {
      ...this.#limits,
      count: checkedLimit(options.bufferLimit ?? this.#limits.count),
    };
    const reader = new Reader<Event>(limits, options.signal, () => this.#readers.delete(reader));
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
}

function checkedLimit(limit: number): number {
  if (!Number.isInteger(limit) || limit < 1) {
    throw new RangeError(`bufferLimit is ${limit}: give a whole number of at least 1`);
  }
  return limit;
}

interface Waiter<Event> {
  readonly resolve: (result: IteratorResult<Event | Overflow>) => void;
  readonly reject: (reason: unknown) => void;
}

/** The queue of one reader. `next` may be called several times before an event comes; the order is kept. */
class Reader<Event> implements AsyncIterableIterator<Event | Overflow> {
  readonly #limits: ReaderLimits<Event>;
  readonly #signal: AbortSignal | undefined;
  readonly #leave: () => void;
  /** The items before `#head` were already read. */
  #items: (Event | OpenOverflow | undefined)[] = [];
  #head = 0;
  #bytes = 0;
  readonly #waiters: Waiter<Event>[] = [];
  #isEnded = false;

  constructor(limits: ReaderLimits<Event>, signal: AbortSignal | undefined, leave: () => void) {
    this.#limits = limits;
    this.#signal = signal;
    this.#leave = leave;
    if (signal?.aborted === true) this.#isEnded = true;
    else signal?.addEventListener("abort", this.#abort, { once: true });
  }

  /** @returns false if the event was dropped. */
  push(event: Event): boolean {
    const waiter = this.#waiters.shift();
    if (waiter !== undefined) {
      waiter.resolve({ done: false, value: event });
      return true;
    }
    const last = this.#items.at(-1);
    const bytes = this.#bytes + this.#limits.sizeOf(event);
    if (this.#items.length - this.#head < this.#limits.count && bytes <= this.#limits.bytes) {
      this.#items.push(event);
      this.#bytes = bytes;
      return true;
    }
    if (last instanceof OpenOverflow) last.droppedCount += 1;
    else this.#items.push(new OpenOverflow());
    return false;
  }

  end(): void {
    this.#isEnded = true;
    this.#signal?.removeEventListener("abort", this.#abort);
    for (const waiter of this.#waiters.splice(0)) waiter.resolve({ done: true, value: undefined });
  }

  next(): Promise<IteratorResult<Event | Overflow>> {
    if (this.#signal?.aborted === true) return Promise.reject(this.#signal.reason);
    const item = this.#take();
    if (item instanceof OpenOverflow) {
      const value: Overflow = { kind: "overflow", droppedCount: item.droppedCount };
      return Promise.resolve({ done: false, value });
    }
    if (item !== undefined) return Promise.resolve({ done: false, value: item });
    if (this.#isEnded) return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve, reject) => this.#waiters.push({ resolve, reject }));
  }

  /** Called by `break` and `return` in a `for await`. */
  return(): Promise<IteratorResult<Event | Overflow>> {
    this.#clear();
    this.end();
    this.#leave();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #take(): Event | OpenOverflow | undefined {
    if (this.#head === this.#items.length) return undefined;
    const item = this.#items[this.#head];
    this.#items[this.#head] = undefined;
    this.#head += 1;
    if (item !== undefined && !(item instanceof OpenOverflow))
      this.#bytes -= this.#limits.sizeOf(item);
    // Remove the items that were read, but not often, so that this takes little time on average.
    if (this.#head === this.#items.length) this.#clear();
    else if (this.#head >= 1_024 && this.#head * 2 >= this.#items.length) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }

  #clear(): void {
    this.#items = [];
    this.#head = 0;
    this.#bytes = 0;
  }

  readonly #abort = (): void => {
    this.#clear();
    this.#isEnded = true;
    this.#leave();
    for (const waiter of this.#waiters.splice(0)) waiter.reject(this.#signal?.reason);
  };
}

/** An overflow that may still count more events. It is a class, so that no event can be confused with it. */
class OpenOverflow {
  droppedCount = 1;
}
