/**
 * Limits the memory of long answers that clients have not read yet.
 *
 * Clients that get the same text share one copy, so any number of them may be slow. When different
 * texts take too much, the one that has not been read for longest gives way. A new answer never
 * waits for room: clients that read nothing could then stall all others.
 */

/** So many bodies may wait whatever their size, so that a few huge ones do not push each other out. */
const MIN_RETAINED_BODIES = 4;

/** One client's claim on a body. */
export interface RetainedBody {
  /** The copy to send. */
  readonly body: Uint8Array;
  /** The client has taken a further piece. */
  readonly noteRead: () => void;
  readonly release: () => void;
}

interface Entry {
  readonly body: Uint8Array;
  readonly closers: Set<() => void>;
}

export class ResponseMemoryBudget {
  readonly #bytesLimit: number;
  /** The one that was read last comes last. */
  readonly #lru = new Set<Entry>();
  #byteCount = 0;

  constructor(bytesLimit: number) {
    this.#bytesLimit = bytesLimit;
  }

  /** @param close - closes the client's connection, if its body has to give way. */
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
