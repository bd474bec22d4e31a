/**
 * A growable receive buffer for streams, backed by a buffer pool.
 *
 * A push/pull of 10,000 members takes about a megabyte, so large buffers are reused across streams
 * to reduce garbage collection.
 */
const NO_BYTES = new Uint8Array(0);
const MIN_POOLED_BYTES = 16 * 1024;
/** The maximum total size of the pool, which is enough for two large push/pulls. */
export const POOL_LIMIT_BYTES: number = 4 * 1024 * 1024;

/** Buffers released by earlier streams, sorted by ascending size. */
const BUFFER_POOL: Uint8Array[] = [];

/** Returns the total size of the pooled buffers. */
export function pooledBytes(): number {
  return BUFFER_POOL.reduce((sum, { length }) => sum + length, 0);
}

/**
 * Holds the bytes that a stream has received but not yet consumed.
 *
 * The buffer grows only when bytes arrive, never in response to a declared length. Appending takes
 * amortised constant time per byte, however small the chunks are.
 *
 * @internal
 */
export class StreamBuffer {
  #bytes: Uint8Array = NO_BYTES;
  /** Whether this buffer owns `#bytes`, and may therefore modify it or return it to the pool. */
  #ownsMemory = false;
  #start = 0;
  #end = 0;

  /** The backing array, with unread data from `start` to `end`. Any `append` may replace it. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  /** The offset of the first unread byte. */
  get start(): number {
    return this.#start;
  }

  /** The offset just past the last unread byte. */
  get end(): number {
    return this.#end;
  }

  /** The number of unread bytes. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** Returns the byte at `offset` from `start`, or `undefined` if that byte has not arrived. */
  at(offset: number): number | undefined {
    return offset < this.length ? this.#bytes[this.#start + offset] : undefined;
  }

  /**
   * Returns a view of the first `count` unread bytes, which must already be buffered. The view is
   * valid until the next `append` or `release`.
   */
  view(count: number): Uint8Array {
    return this.#bytes.subarray(this.#start, this.#start + count);
  }

  /** Adds a copy of `bytes` at the end. */
  append(bytes: Uint8Array): void {
    if (this.#end + bytes.length > this.#bytes.length) this.#makeRoom(bytes.length);
    this.#bytes.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  /**
   * Replaces the contents with `bytes` without copying, so the caller must not modify `bytes`
   * later.
   */
  replace(bytes: Uint8Array): void {
    if (bytes.buffer !== this.#bytes.buffer) this.release();
    this.#ownsMemory = false;
    this.#bytes = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#start = 0;
    this.#end = bytes.length;
  }

  /** Removes the first `count` bytes, which must have arrived. */
  discard(count: number): void {
    this.#start += count;
    if (this.#start === this.#end) {
      this.#start = 0;
      this.#end = 0;
    }
  }

  /** Empties the buffer and returns its memory to the pool, which invalidates all views. */
  release(): void {
    if (this.#ownsMemory) releaseToPool(this.#bytes);
    this.#ownsMemory = false;
    this.#bytes = NO_BYTES;
    this.#start = 0;
    this.#end = 0;
  }

  /**
   * Makes room for `count` more bytes. If the unread and new bytes fit in half of the current
   * array, the unread bytes are moved to its start. Otherwise they are moved to an array of at
   * least twice the needed size.
   */
  #makeRoom(count: number): void {
    const needed = this.length + count;
    const content = this.#bytes.subarray(this.#start, this.#end);
    const hasRoom = this.#ownsMemory && 2 * needed <= this.#bytes.length;
    const target = hasRoom ? this.#bytes : acquireBuffer(Math.max(256, 2 * needed));
    target.set(content);
    if (this.#ownsMemory && !hasRoom) releaseToPool(this.#bytes);
    this.#ownsMemory = true;
    this.#bytes = target;
    this.#end -= this.#start;
    this.#start = 0;
  }
}

/** Returns an array of at least this size. A pooled array may contain stale data. */
function acquireBuffer(bytes: number): Uint8Array {
  if (bytes < MIN_POOLED_BYTES) return new Uint8Array(bytes);
  const index = BUFFER_POOL.findIndex(({ length }) => length >= bytes);
  const [pooled] = index < 0 ? [] : BUFFER_POOL.splice(index, 1);
  return pooled ?? new Uint8Array(bytes);
}

/** Adds an array to the pool, evicting the smallest arrays if the pool is over its limit. */
function releaseToPool(bytes: Uint8Array): void {
  if (bytes.length < MIN_POOLED_BYTES || bytes.length > POOL_LIMIT_BYTES) return;
  BUFFER_POOL.push(bytes);
  BUFFER_POOL.sort((first, second) => first.length - second.length);
  while (pooledBytes() > POOL_LIMIT_BYTES) BUFFER_POOL.shift();
}
