/**
 * The memory of a stream while its message arrives.
 *
 * Large pieces of memory are used again for other streams. The state of ten thousand members needs a
 * megabyte, and many such exchanges would keep the garbage collector busy.
 */
const NO_BYTES = new Uint8Array(0);
/** Smaller pieces are not kept. */
const MIN_POOLED_BYTES = 16 * 1024;
/** The most memory that is kept in total: enough for two large exchanges. */
export const POOL_LIMIT_BYTES: number = 4 * 1024 * 1024;

/** Memory of ended streams, for new ones. */
const BUFFER_POOL: Uint8Array[] = [];

/** How many bytes are kept for new streams. */
export function pooledBytes(): number {
  return BUFFER_POOL.reduce((sum, { length }) => sum + length, 0);
}

/**
 * The bytes of a stream that have arrived and were not read yet.
 *
 * It grows only when bytes arrive, never because a length is announced. Each byte is copied only a few
 * times, even if the pieces are very small.
 *
 * @internal
 */
export class StreamBuffer {
  #bytes: Uint8Array = NO_BYTES;
  /** Whether the memory belongs to this buffer, so that it can be changed. */
  #isOwn = false;
  #start = 0;
  #end = 0;

  /** The memory; only `start` to `end` is content. Changes with every `append`. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  /** Where the content begins. */
  get start(): number {
    return this.#start;
  }

  /** Where the content ends. */
  get end(): number {
    return this.#end;
  }

  /** The size of the content. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** The byte at `offset` in the content; `undefined` if it has not arrived. */
  at(offset: number): number | undefined {
    return offset < this.length ? this.#bytes[this.#start + offset] : undefined;
  }

  /** The first `count` bytes, which must have arrived. A view, valid until the next `append` or `release`. */
  view(count: number): Uint8Array {
    return this.#bytes.subarray(this.#start, this.#start + count);
  }

  /** Adds a copy of `bytes` at the end. */
  append(bytes: Uint8Array): void {
    if (this.#end + bytes.length > this.#bytes.length) this.#makeRoom(bytes.length);
    this.#bytes.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  /** Makes `bytes` the content, without copying. They must not be changed afterwards. */
  replace(bytes: Uint8Array): void {
    if (bytes.buffer !== this.#bytes.buffer) this.release();
    this.#isOwn = false;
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

  /** Removes the content. All views become invalid. */
  release(): void {
    if (this.#isOwn) releaseToPool(this.#bytes);
    this.#isOwn = false;
    this.#bytes = NO_BYTES;
    this.#start = 0;
    this.#end = 0;
  }

  /** Moves the content to the front if at least half of the memory is free, else doubles it. */
  #makeRoom(count: number): void {
    const needed = this.length + count;
    const content = this.#bytes.subarray(this.#start, this.#end);
    const hasRoom = this.#isOwn && 2 * needed <= this.#bytes.length;
    const target = hasRoom ? this.#bytes : acquireBuffer(Math.max(256, 2 * needed));
    target.set(content);
    if (this.#isOwn && !hasRoom) releaseToPool(this.#bytes);
    this.#isOwn = true;
    this.#bytes = target;
    this.#end -= this.#start;
    this.#start = 0;
  }
}

/** Memory of at least this size. It may have old content. */
function acquireBuffer(bytes: number): Uint8Array {
  if (bytes < MIN_POOLED_BYTES) return new Uint8Array(bytes);
  const index = BUFFER_POOL.findIndex(({ length }) => length >= bytes);
  const [spare] = index < 0 ? [] : BUFFER_POOL.splice(index, 1);
  return spare ?? new Uint8Array(bytes);
}

/** Keeps memory for new streams. Larger pieces are preferred. */
function releaseToPool(bytes: Uint8Array): void {
  if (bytes.length < MIN_POOLED_BYTES || bytes.length > POOL_LIMIT_BYTES) return;
  BUFFER_POOL.push(bytes);
  BUFFER_POOL.sort((first, second) => first.length - second.length);
  while (pooledBytes() > POOL_LIMIT_BYTES) BUFFER_POOL.shift();
}
