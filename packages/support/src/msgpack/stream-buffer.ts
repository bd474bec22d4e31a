/** A growable receive buffer for streams. */
const NO_BYTES = new Uint8Array(0);

/**
 * Holds the bytes that a stream has received but not yet consumed.
 *
 * The buffer grows only when bytes arrive, never in response to a declared length. Appending takes
 * amortised constant time per byte, however small the chunks are.
 */
export class StreamBuffer {
  #bytes: Uint8Array = NO_BYTES;
  /** Whether this buffer owns `#bytes`, and may therefore modify it. */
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

  /** Empties the buffer and drops its backing array. */
  release(): void {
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
    const target = hasRoom ? this.#bytes : new Uint8Array(Math.max(256, 2 * needed));
    target.set(content);
    this.#ownsMemory = true;
    this.#bytes = target;
    this.#end -= this.#start;
    this.#start = 0;
  }
}
