/**
 * A TTL cache for per-query state. It is bounded by entry count and size, so that remote queries
 * cannot exhaust memory.
 */

interface Entry<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly deadlineMs: number;
  bytes: number;
  next: Entry<Key, Value> | undefined;
}

/**
 * The approximate memory overhead of an entry in bytes, on top of the size passed to `addBytes`.
 */
const ENTRY_BYTES = 192;

/**
 * A map with a deadline for each entry and FIFO eviction when it is full.
 *
 * A linked list tracks insertion order, because finding the first key of a `Map` becomes slow after
 * many deletions.
 */
export class ExpiringMap<Key, Value> {
  readonly #entries = new Map<Key, Entry<Key, Value>>();
  readonly #countLimit: number;
  readonly #bytesLimit: number;
  #oldest: Entry<Key, Value> | undefined;
  #newest: Entry<Key, Value> | undefined;
  #count = 0;
  #bytes = 0;

  constructor(limits: { readonly count: number; readonly bytes?: number }) {
    this.#countLimit = limits.count;
    this.#bytesLimit = limits.bytes ?? Infinity;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Returns the value, or `undefined` if the key is absent or has expired. */
  find(key: Key, nowMs: number): Value | undefined {
    const entry = this.#entries.get(key);
    return entry !== undefined && nowMs <= entry.deadlineMs ? entry.value : undefined;
  }

  add(key: Key, value: Value, deadlineMs: number, nowMs: number): void {
    while (this.#oldest !== undefined && this.#oldest.deadlineMs < nowMs) this.#drop(this.#oldest);
    const entry = { key, value, deadlineMs, bytes: 0, next: undefined };
    if (this.#newest === undefined) this.#oldest = entry;
    else this.#newest.next = entry;
    this.#newest = entry;
    this.#count += 1;
    this.#entries.set(key, entry);
    this.addBytes(key, ENTRY_BYTES);
  }

  /** Increases an entry's recorded size, and evicts the oldest entries if the map is overfull. */
  addBytes(key: Key, bytes: number): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    entry.bytes += bytes;
    this.#bytes += bytes;
    while (this.#oldest !== undefined && this.#isOverfull) this.#drop(this.#oldest);
  }

  clear(): void {
    while (this.#oldest !== undefined) this.#drop(this.#oldest);
  }

  get #isOverfull(): boolean {
    return this.#count > this.#countLimit || this.#bytes > this.#bytesLimit;
  }

  #drop(oldest: Entry<Key, Value>): void {
    // Keep the key if it has since been reused for a newer entry.
    if (this.#entries.get(oldest.key) === oldest) this.#entries.delete(oldest.key);
    this.#count -= 1;
    this.#bytes -= oldest.bytes;
    this.#oldest = oldest.next;
    if (oldest.next === undefined) this.#newest = undefined;
  }
}
