/**
 * The records that wait for a slow reader. The queue is limited, and records that do not fit are
 * dropped.
 *
 * Source: RPC specification §10.
 */

/** What happened to an offered record. `first-dropped` is the first one of a burst of drops. */
export type OfferOutcome = "dropped" | "first-dropped" | "queued";

/** A further limit of a queue. */
export interface BytesLimit<Item> {
  readonly bytes: number;
  readonly sizeOf: (item: Item) => number;
}

/** First in, first out, at most `limit` items. */
export class RecordQueue<Item> {
  readonly #limit: number;
  #items: (Item | undefined)[] = [];
  #head = 0;
  #isDropping = false;
  readonly #bytesLimit: BytesLimit<Item>;
  #bytes = 0;

  /** @param bytesLimit - the queue is also full once its items have this many bytes. */
  constructor(limit: number, bytesLimit: BytesLimit<Item> = { bytes: Infinity, sizeOf: () => 0 }) {
    this.#bytesLimit = bytesLimit;
    this.#limit = limit;
  }

  get length(): number {
    return this.#items.length - this.#head;
  }

  get isFull(): boolean {
    return this.length >= this.#limit || this.#bytes >= this.#bytesLimit.bytes;
  }

  offer(item: Item): OfferOutcome {
    if (this.isFull) {
      const isFirst = !this.#isDropping;
      this.#isDropping = true;
      return isFirst ? "first-dropped" : "dropped";
    }
    this.#items.push(item);
    this.#bytes += this.#bytesLimit.sizeOf(item);
    return "queued";
  }

  take(): Item | undefined {
    const item = this.#items[this.#head];
    if (item === undefined) return undefined;
    this.#items[this.#head] = undefined;
    this.#head += 1;
    this.#bytes -= this.#bytesLimit.sizeOf(item);
    if (this.#head === this.#items.length) {
      this.#items = [];
      this.#head = 0;
      // The reader has caught up, so the next drop starts a new burst, which is reported again.
      this.#isDropping = false;
    } else if (this.#head >= this.#limit) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }
}
