/**
 * What waits for a reader that may be slow: events, records, log lines, received messages.
 *
 * A `BoundedQueue` keeps the items within a count and a number of bytes. An `AwaitedQueue` is one
 * that is read with `for await`. How a loss is told to the reader is left to their users.
 *
 * This file imports nothing, since every command loads it.
 *
 * @packageDocumentation
 */

/** How much may wait. A limit that is absent does not apply. @internal */
export interface QueueLimits {
  readonly count?: number;
  readonly bytes?: number;
}

/** What became of an offered item. `first-dropped` is the first loss since the queue was empty. @internal */
export type OfferOutcome = "dropped" | "first-dropped" | "queued";

/** Moving the waiting items to the front is worth it only after so many were taken. */
const COMPACT_COUNT = 1_024;

/**
 * First in, first out. When it is full, `offer` drops the new item and `displace` the oldest ones.
 * Adding and taking an item take constant time on average.
 *
 * @internal
 */
export class BoundedQueue<Item> {
  readonly #countLimit: number;
  readonly #bytesLimit: number;
  /** The entries before `#head` were taken. */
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

  /** Of the waiting items. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The item that `take` would return. */
  get oldest(): Item | undefined {
    return this.#entries[this.#head]?.item;
  }

  /** The item that was added last, if it still waits. */
  get newest(): Item | undefined {
    return this.#entries.at(-1)?.item;
  }

  /** How many items `offer` has dropped in all. */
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

  /** Adds the item in any case. @returns the oldest items, which were taken to make room for it. */
  displace(item: Item, bytes = 0): readonly Item[] {
    const displaced: Item[] = [];
    while (this.length > 0 && !this.hasRoom(bytes)) displaced.push(this.take() as Item);
    this.add(item, bytes);
    return displaced;
  }

  /** Adds the item even beyond the limits, as the note of a loss must be. */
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

  /** The waiting items, oldest first, without the first `skippedCount`. They stay in the queue. */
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

/**
 * A queue whose reader waits for items. Several calls of `next` may wait; they are served in order.
 *
 * @internal
 */
export class AsyncQueue<Item> {
  /** The items that the reader has not asked for yet. */
  readonly waiting: BoundedQueue<Item>;
  readonly #readers: ((next: Next<Item> | Promise<Next<Item>>) => void)[] = [];
  #failure: { readonly reason: unknown } | undefined;
  #isEnded = false;

  constructor(limits: QueueLimits) {
    this.waiting = new BoundedQueue(limits);
  }

  /** Whether no more items will come. Waiting ones can still be read. */
  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Gives the item to a reader that waits, or else queues it if it fits. Not for use after the end. */
  offer(item: Item, bytes = 0): OfferOutcome {
    const reader = this.#readers.shift();
    if (reader === undefined) return this.waiting.offer(item, bytes);
    reader({ done: false, value: item });
    return "queued";
  }

  /** @param failure - `next` then rejects with its reason, after the waiting items. */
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
