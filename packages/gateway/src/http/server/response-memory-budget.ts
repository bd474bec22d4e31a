/**
 * Bounds the memory held by large responses to slow clients.
 *
 * Identical bodies share one copy. When the budget is exceeded, the least recently read body is
 * evicted. New responses never wait for memory, because stalled clients could then block everyone.
 */

/**
 * Eviction always leaves at least this many response bodies, even if they exceed the budget.
 * Otherwise a few huge responses would keep evicting each other.
 */
const MIN_RETAINED_BODIES = 4;

/**
 * One client's reference to a response body, which is shared by all clients that are being sent the
 * same bytes.
 */
export interface RetainedBody {
  /** The shared copy of the body. Send this copy, so that the caller's own copy can be freed. */
  readonly body: Uint8Array;
  /** Records that the client has read another chunk. */
  readonly noteRead: () => void;
  readonly release: () => void;
}

interface Entry {
  readonly body: Uint8Array;
  readonly closers: Set<() => void>;
}

export class ResponseMemoryBudget {
  readonly #bytesLimit: number;
  /** Ordered from least to most recently read. */
  readonly #lru = new Set<Entry>();
  #byteCount = 0;

  constructor(bytesLimit: number) {
    this.#bytesLimit = bytesLimit;
  }

  /**
   * Counts a response body against the budget until it is released. If an identical body is already
   * retained, that copy is shared.
   *
   * @param close - closes the client's connection if the body is evicted.
   */
  retain(body: Uint8Array, close: () => void): RetainedBody {
    const entry = this.#find(body) ?? this.#add(body);
    entry.closers.add(close);
    return {
      body: entry.body,
      noteRead: () => {
        if (this.#lru.delete(entry)) this.#lru.add(entry);
      },
      release: () => {
        entry.closers.delete(close);
        if (entry.closers.size === 0) this.#remove(entry);
      },
    };
  }

  #find(body: Uint8Array): Entry | undefined {
    const isEqual = ({ body: other }: Entry): boolean =>
      other === body || (other.length === body.length && Buffer.compare(other, body) === 0);
    return [...this.#lru].find(isEqual);
  }

  #add(body: Uint8Array): Entry {
    const entry: Entry = { body, closers: new Set() };
    this.#byteCount += body.length;
    for (const oldest of this.#lru) {
      if (this.#byteCount <= this.#bytesLimit || this.#lru.size < MIN_RETAINED_BODIES) break;
      this.#remove(oldest);
      for (const close of oldest.closers) close();
    }
    this.#lru.add(entry);
    return entry;
  }

  #remove(entry: Entry): void {
    if (this.#lru.delete(entry)) this.#byteCount -= entry.body.length;
  }
}
