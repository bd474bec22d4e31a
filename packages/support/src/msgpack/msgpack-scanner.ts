/**
 * Finds the end of a msgpack value whose bytes are still arriving.
 *
 * Records on a stream have no length prefix. Retrying the decode after every chunk would take
 * quadratic time if a peer sent one byte at a time. This scanner is resumable, so it visits each
 * byte only once. `MsgpackReader` also uses it to skip unknown values without recursion.
 */
import { WireError } from "./errors.ts";
import { MAX_DEPTH, prefix } from "./msgpack-dialect.ts";

/** Incrementally scans a single msgpack value. */
export class MsgpackScanner {
  /**
   * A stack with one entry for each array or map that the scanner is inside. An entry is the number
   * of items still to be scanned, and a map has two items per key-value pair. The bottom entry
   * stands for the top-level value.
   */
  readonly #missing: number[] = [1];
  /**
   * The number of entries in use on the `#missing` stack. Tracking it separately avoids resizing
   * the array, which is slow in V8.
   */
  #depth = 1;
  /** The number of bytes remaining in the current string, number or extension. */
  #pendingBytes = 0;
  #nestedCount = 0;

  /** Resets the scanner for the next value. */
  reset(): void {
    this.#depth = 1;
    this.#missing[0] = 1;
    this.#pendingBytes = 0;
    this.#nestedCount = 0;
  }

  /** The number of array elements and map entries that the value has declared so far. */
  get nestedCount(): number {
    return this.#nestedCount;
  }

  /** Whether the end of the value was reached. */
  get isComplete(): boolean {
    return this.#pendingBytes === 0 && this.#depth === 0;
  }

  /** A lower bound on the number of bytes needed to complete the value. */
  get missingBytes(): number {
    let bytes = this.#pendingBytes;
    for (let level = 0; level < this.#depth; level += 1) bytes += this.#missing[level] ?? 0;
    return bytes;
  }

  /**
   * Scans `bytes` from `start` to `end`, resuming the current value. An incomplete header is left
   * for the next call.
   *
   * @returns the `start` for the next call, or the end offset of the value if `isComplete` is true.
   * @throws {WireError} `too-deep`, or `malformed` for an invalid type byte.
   */
  scan(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    for (;;) {
      if (this.#pendingBytes > 0) {
        const step = Math.min(this.#pendingBytes, end - at);
        this.#pendingBytes -= step;
        at += step;
        if (this.#pendingBytes > 0) return at;
      }
      while (this.#depth > 0 && this.#missing[this.#depth - 1] === 0) this.#depth -= 1;
      if (this.#depth === 0 || at >= end) return at;
      const headerBytes = this.#openValue(bytes, at, end);
      if (headerBytes === 0) return at;
      at += headerBytes;
    }
  }

  /** Parses a value's header and returns the header's size, or 0 if the header is incomplete. */
  #openValue(bytes: Uint8Array, at: number, end: number): number {
    const first = bytes[at] ?? 0;
    const headerBytes = 1 + (SIZE_BYTES[first] ?? 0);
    if (at + headerBytes > end) return 0;
    const depth = this.#depth;
    this.#missing[depth - 1] = (this.#missing[depth - 1] ?? 0) - 1;
    let size = 0;
    for (let i = 1; i < headerBytes; i += 1) size = size * 256 + (bytes[at + i] ?? 0);
    if (isContainer(first)) {
      if (headerBytes === 1) size = first & 0x0f;
      if (depth > MAX_DEPTH)
        throw new WireError("too-deep", `values are nested more than ${MAX_DEPTH} deep`);
      this.#missing[depth] = first < prefix.fixarray || first >= prefix.map16 ? 2 * size : size;
      this.#depth = depth + 1;
      this.#nestedCount += size;
    } else {
      const fixed = VALUE_BYTES[first] ?? 0;
      if (fixed === UNDEFINED_VALUE)
        throw new WireError("malformed", "invalid MessagePack type byte");
      this.#pendingBytes = size + fixed;
    }
    return headerBytes;
  }
}

function isContainer(first: number): boolean {
  return (
    (first >= prefix.fixmap && first < prefix.fixraw) ||
    (first >= prefix.array16 && first <= prefix.map32)
  );
}

/** A sentinel in `VALUE_BYTES` for the type byte 0xc1, which msgpack leaves undefined. */
const UNDEFINED_VALUE = 255;

/**
 * For each msgpack type byte, the size of the length field that follows it, or 0 if there is none.
 */
const SIZE_BYTES = new Uint8Array(256);
/**
 * For each msgpack type byte, the number of content bytes that the type implies, such as 4 for a
 * uint32. If the type also has a length field, the content size is the sum of the two.
 */
const VALUE_BYTES = new Uint8Array(256);

for (const [first, bytes] of [
  [prefix.bin8, 1],
  [prefix.bin16, 2],
  [prefix.bin32, 4],
  [prefix.ext8, 1],
  [prefix.ext16, 2],
  [prefix.ext32, 4],
  [prefix.str8, 1],
  [prefix.raw16, 2],
  [prefix.raw32, 4],
  [prefix.array16, 2],
  [prefix.array32, 4],
  [prefix.map16, 2],
  [prefix.map32, 4],
] as const) {
  SIZE_BYTES[first] = bytes;
}
for (let length = 0; length < 32; length += 1) VALUE_BYTES[prefix.fixraw + length] = length;
for (let power = 0; power < 4; power += 1) {
  VALUE_BYTES[prefix.uint8 + power] = 1 << power;
  VALUE_BYTES[prefix.int8 + power] = 1 << power;
}
// A msgpack extension has one extra byte, its extension type, before its content.
for (let power = 0; power < 5; power += 1) VALUE_BYTES[prefix.fixext1 + power] = 1 + (1 << power);
for (const first of [prefix.ext8, prefix.ext16, prefix.ext32]) VALUE_BYTES[first] = 1;
VALUE_BYTES[prefix.float32] = 4;
VALUE_BYTES[prefix.float64] = 8;
VALUE_BYTES[0xc1] = UNDEFINED_VALUE;
