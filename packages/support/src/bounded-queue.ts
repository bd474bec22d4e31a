/**
 * Bounded FIFO queues that buffer events, records, log lines and messages for slow consumers.
 *
 * `BoundedQueue` limits the item count and total size. `AsyncQueue` adds asynchronous reads for use
 * with `for await`. Callers are responsible for notifying the consumer of dropped items.
 *
 * This file has no imports, because every CLI command loads it and imports would slow startup.
 *
 * @packageDocumentation
 */

/** The capacity of a queue. An omitted limit means unlimited. */
export interface QueueLimits {
  readonly count?: number;
  readonly bytes?: number;
}

/** The result of `offer`. `first-dropped` marks the first drop since the queue was last empty. */
export type OfferOutcome = "dropped" | "first-dropped" | "queued";

/** The minimum number of consumed slots before the backing array is compacted. */
const COMPACT_COUNT = 1_024;

/**
 * A FIFO queue with amortised O(1) insertion and removal. When the queue is full, `offer` drops the
 * new item, whereas `displace` evicts the oldest items.
 */
export class BoundedQueue<Item> {
  readonly #countLimit: number;
  readonly #bytesLimit: number;
  /** The backing array. Slots before `#head` have already been consumed. */
  #entries: ({ readonly item: Item; readonly bytes: number } | undefined)[] = [];
  #head = 0;
  #bytes = 0;
  #droppedCount = 0;
  #isDropping = false;

  constructor({ count = Infinity, bytes = Infinity }: QueueLimits) {
    this.#countLimit = count;
    this.#bytesLimit = bytes;
  }

  get length(): number {
    return this.#entries.length - this.#head;
  }

  /** The total size of the queued items. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The item that `take` would return. */
  get oldest(): Item | undefined {
    return this.#entries[this.#head]?.item;
  }

  /** The item at the back of the queue. */
  get newest(): Item | undefined {
    return this.#entries.at(-1)?.item;
  }

  /** The total number of items that `offer` has dropped. */
  get droppedCount(): number {
    return this.#droppedCount;
  }

  /** Whether one more item of this size fits. */
  hasRoom(bytes = 0): boolean {
    return this.length < this.#countLimit && this.#bytes + bytes <= this.#bytesLimit;
  }

  /** Adds the item if it fits. */
  offer(item: Item, bytes = 0): OfferOutcome {
    if (this.hasRoom(bytes)) {
      this.add(item, bytes);
      return "queued";
    }
    const outcome = this.#isDropping ? "dropped" : "first-dropped";
    this.#isDropping = true;
    this.#droppedCount += 1;
    return outcome;
  }

  /**
   * Adds the item, evicting the oldest items if necessary.
   *
   * @returns the evicted items.
   */
  displace(item: Item, bytes = 0): readonly Item[] {
    const displaced: Item[] = [];
    while (this.length > 0 && !this.hasRoom(bytes)) displaced.push(this.take() as Item);
    this.add(item, bytes);
    return displaced;
  }

  /** Adds the item regardless of the limits, for example to queue an overflow notice. */
  add(item: Item, bytes = 0): void {
    this.#entries.push({ item, bytes });
    this.#bytes += bytes;
  }

  /** Removes and returns the oldest item. */
  take(): Item | undefined {
    const entry = this.#entries[this.#head];
    if (entry === undefined) return undefined;
    this.#entries[this.#head] = undefined;
    this.#head += 1;
    this.#bytes -= entry.bytes;
    if (this.length === 0) this.clear();
    else if (this.#head >= Math.max(COMPACT_COUNT, this.length)) {
      this.#entries = this.#entries.slice(this.#head);
      this.#head = 0;
    }
    return entry.item;
  }

  /** Returns the queued items, oldest first, without removing them. */
  peek(skippedCount = 0): Item[] {
    return this.#entries.slice(this.#head + skippedCount).map((entry) => entry?.item as Item);
  }

  clear(): void {
    this.#entries = [];
    this.#head = 0;
    this.#bytes = 0;
    this.#isDropping = false;
  }
}

type Next<Item> = IteratorResult<Item, undefined>;

/** A bounded queue with asynchronous reads. Concurrent `next` calls resolve in call order. */
export class AsyncQueue<Item> {
  /** The buffered items that have not been read yet. */
  readonly waiting: BoundedQueue<Item>;
  readonly #readers: ((next: Next<Item> | Promise<Next<Item>>) => void)[] = [];
  #failure: { readonly reason: unknown } | undefined;
  #isEnded = false;

  constructor(limits: QueueLimits) {
    this.waiting = new BoundedQueue(limits);
  }

  /** Whether `end` has been called. Buffered items can still be read. */
  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Passes the item to a pending read, or buffers it if it fits. Do not call after `end`. */
  offer(item: Item, bytes = 0): OfferOutcome {
    const reader = this.#readers.shift();
    if (reader === undefined) return this.waiting.offer(item, bytes);
    reader({ done: false, value: item });
    return "queued";
  }

  /** Ends the queue. If `failure` is given, `next` rejects once the buffer is drained. */
  end(failure?: { readonly reason: unknown }): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#failure = failure;
    for (const reader of this.#readers.splice(0)) reader(this.next());
  }

  next(): Promise<Next<Item>> {
    const { waiting } = this;
    if (waiting.length > 0) return Promise.resolve({ done: false, value: waiting.take() as Item });
    if (!this.#isEnded) return new Promise((resolve) => this.#readers.push(resolve));
    if (this.#failure !== undefined) return Promise.reject(this.#failure.reason);
    return Promise.resolve({ done: true, value: undefined });
  }
}
