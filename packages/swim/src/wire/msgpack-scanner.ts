/**
 * Finds the end of a msgpack value whose bytes are still arriving.
 *
 * On a stream, records have no length. If we tried to decode a record again after every few bytes, a sender
 * of single bytes could cost us quadratic time. This scanner reads each byte only once, and continues where
 * it stopped. It also skips unknown values, without recursion.
 */
import { WireError } from "./errors.ts";
import { MAX_DEPTH, prefix } from "./msgpack-dialect.ts";

/** Scans one value, in several steps. @internal */
export class MsgpackScanner {
  /** For each array or map that has begun, how many values it still needs. In maps, keys count too. */
  readonly #missing: number[] = [1];
  /** How many items of `#missing` are in use. To change the length of an array is slow in V8. */
  #depth = 1;
  /** How many bytes of the current string, number or extension are still missing. */
  #owedBytes = 0;

  /** Starts over, for the next value. */
  reset(): void {
    this.#depth = 1;
    this.#missing[0] = 1;
    this.#owedBytes = 0;
  }

  /** Whether the end of the value was reached. */
  get isComplete(): boolean {
    return this.#owedBytes === 0 && this.#depth === 0;
  }

  /** How many more bytes the value has at least. */
  get missingBytes(): number {
    let bytes = this.#owedBytes;
    for (let level = 0; level < this.#depth; level += 1) bytes += this.#missing[level] ?? 0;
    return bytes;
  }

  /**
   * Continues at `start`, where the last call ended.
   *
   * @param bytes - scanned up to `end`. An incomplete header is left for the next call.
   * @returns where the next call must continue; the end of the value if `isComplete`.
   * @throws {WireError} `malformed` for a byte that begins no value, `too-deep`.
   */
  scan(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    for (;;) {
      if (this.#owedBytes > 0) {
        const step = Math.min(this.#owedBytes, end - at);
        this.#owedBytes -= step;
        at += step;
        if (this.#owedBytes > 0) return at;
      }
      while (this.#depth > 0 && this.#missing[this.#depth - 1] === 0) this.#depth -= 1;
      if (this.#depth === 0 || at >= end) return at;
      const headerBytes = this.#openValue(bytes, at, end);
      if (headerBytes === 0) return at;
      at += headerBytes;
    }
  }

  /** @returns the size of the header; 0 if it is incomplete. */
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
    } else {
      const fixed = VALUE_BYTES[first] ?? 0;
      if (fixed === UNDEFINED_VALUE)
        throw new WireError("malformed", "invalid MessagePack type byte");
      this.#owedBytes = size + fixed;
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

/** Marks the byte c1, which msgpack does not define. */
const UNDEFINED_VALUE = 255;

/** For each first byte: how many bytes follow that say the size. */
const SIZE_BYTES = new Uint8Array(256);
/** For each first byte: how many more bytes the value has, besides those that the size counts. */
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
// Extensions have a type byte before their content.
for (let power = 0; power < 5; power += 1) VALUE_BYTES[prefix.fixext1 + power] = 1 + (1 << power);
for (const first of [prefix.ext8, prefix.ext16, prefix.ext32]) VALUE_BYTES[first] = 1;
VALUE_BYTES[prefix.float32] = 4;
VALUE_BYTES[prefix.float64] = 8;
VALUE_BYTES[0xc1] = UNDEFINED_VALUE;
