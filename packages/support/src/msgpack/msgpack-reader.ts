/**
 * A msgpack decoder that accepts every form listed in `msgpack-dialect.ts`.
 *
 * Methods throw only `WireError`: `truncated` for incomplete input, `malformed` for a wrong type,
 * `out-of-range` for a number outside its bounds, and `too-large` for an oversized string. Declared
 * lengths are checked against the available input before anything is allocated.
 */
import { WireError } from "./errors.ts";
import { MAX_RECORD_KEYS, NIL, prefix, type MsgpackFields } from "./msgpack-dialect.ts";
import { MsgpackScanner } from "./msgpack-scanner.ts";
import { decodeUtf8 } from "../utf8.ts";

const float = new DataView(new ArrayBuffer(8));

/** A shared empty array, so that reading an empty byte string need not allocate. */
const NO_BYTES = new Uint8Array(0);

/**
 * The scanner that `skip` uses. All readers can share it, because `skip` resets it and finishes in
 * one call.
 */
const skipper = new MsgpackScanner();
/** How many bytes `skip` scans before it checks the budget. */
const SKIP_STEP_BYTES = 65_536;

/** Reads msgpack values sequentially from a byte array. */
export class MsgpackReader {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #at: number;
  #valuesLeft: number;

  /**
   * Reads from `start` (inclusive) to `end` (exclusive), without copying `bytes`.
   *
   * @param valueLimit - the decoding budget (see `decoding-budget.ts`).
   */
  constructor(
    bytes: Uint8Array,
    start: number = 0,
    end: number = bytes.length,
    valueLimit: number = Infinity,
  ) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
    this.#valuesLeft = valueLimit;
  }

  /**
   * Counts values towards the decoding budget.
   *
   * @throws {WireError} `too-many` if the budget is exceeded.
   */
  charge(valueCount: number): void {
    this.#valuesLeft -= valueCount;
    if (this.#valuesLeft < 0) throw overBudget();
  }

  /** The offset of the next value. */
  get position(): number {
    return this.#at;
  }

  /** The number of unread bytes. */
  get remaining(): number {
    return this.#end - this.#at;
  }

  /** A view of the unread bytes. */
  get rest(): Uint8Array {
    return this.#bytes.subarray(this.#at, this.#end);
  }

  /**
   * Reads a record encoded as a map, as an array in declaration order, or as nil (no fields).
   * Unknown fields are skipped. If a key is duplicated, its last value wins.
   *
   * @param readField - receives the field's index in `fields.names`, and must read exactly one
   *   value.
   */
  readRecord(fields: MsgpackFields, readField: (index: number) => void): void {
    if (this.takeNil()) return;
    if (isArray(this.#peek())) {
      this.#readRecordArray(fields, readField);
      return;
    }
    const size = this.readMapHeader();
    if (size > MAX_RECORD_KEYS)
      throw new WireError("too-many", `a record has more than ${MAX_RECORD_KEYS} keys`);
    const { keys, indexes } = fields.sorted;
    let expected = 0;
    for (let i = 0; i < size; i += 1) {
      const sortedIndex = this.#readFieldKey(keys, expected);
      if (sortedIndex < 0) {
        this.skip();
      } else {
        expected = sortedIndex + 1;
        readField(indexes[sortedIndex] ?? 0);
      }
    }
  }

  /**
   * Reads a map's entry count (0 for nil), and checks it against the size of the remaining input.
   */
  readMapHeader(): number {
    return this.#readCount(prefix.fixmap, prefix.map16, 2);
  }

  /** Reads an array's length (0 for nil), and checks it against the size of the remaining input. */
  readArrayHeader(): number {
    return this.#readCount(prefix.fixarray, prefix.array16, 1);
  }

  /** If the next value is nil, consumes it and returns true. */
  takeNil(): boolean {
    if (this.#peek() !== NIL) return false;
    this.#at += 1;
    return true;
  }

  /** Consumes up to `limit` consecutive nils, and returns the number consumed. */
  takeNils(limit: number): number {
    const start = this.#at;
    const end = Math.min(this.#end, start + limit);
    let at = start;
    while (at < end && this.#bytes[at] === NIL) at += 1;
    this.#at = at;
    return at - start;
  }

  /** If the next bytes equal `encoded`, consumes them and returns true. */
  takeBytes(encoded: Uint8Array): boolean {
    const bytes = this.#bytes;
    const at = this.#at;
    const { length } = encoded;
    if (at + length > this.#end) return false;
    for (let i = 0; i < length; i += 1) if (bytes[at + i] !== encoded[i]) return false;
    this.#at = at + length;
    return true;
  }

  /**
   * Reads a byte string, treating nil as empty. The result is a view of the input, unless the bytes
   * were encoded as an array of integers.
   */
  readRaw(maxBytes: number = Infinity): Uint8Array {
    const first = this.#peek();
    if (isArray(first)) return this.#readByteArray(maxBytes);
    const length = this.#readRawHeader(first, maxBytes);
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  /**
   * Like `readRaw`, but returns a copy so that the result does not retain the whole packet.
   *
   * @param likely - the expected value. If the bytes read are equal to it, this array is returned
   *   instead of a new copy. Many members advertise identical values, and each copy is costly: even
   *   a 6-byte typed array occupies about 200 bytes.
   */
  readRawCopy(likely: Uint8Array = NO_BYTES): Uint8Array {
    const first = this.#peek();
    if (isArray(first)) return this.#readByteArray(Infinity);
    const length = this.#readRawHeader(first, Infinity);
    const bytes = this.#bytes;
    const start = this.#at;
    this.#at += length;
    if (length === likely.length) {
      let i = 0;
      while (i < length && bytes[start + i] === likely[i]) i += 1;
      if (i === length) return likely;
    }
    // Avoid `slice`, which returns a view instead of a copy when `bytes` is a Node `Buffer`.
    const copy = new Uint8Array(length);
    if (length > 32) copy.set(bytes.subarray(start, start + length));
    else for (let i = 0; i < length; i += 1) copy[i] = bytes[start + i] ?? 0;
    return copy;
  }

  /**
   * Reads a string, preserving any bytes that are not valid UTF-8 (see `decodeUtf8`). Nil is read
   * as an empty string.
   */
  readString(maxBytes: number = Infinity): string {
    const length = this.#readRawHeader(this.#peek(), maxBytes);
    this.#at += length;
    return decodeUtf8(this.#bytes, this.#at - length, this.#at);
  }

  /** Like `readString`, but skips a string of more than `maxBytes` and returns `undefined`. */
  readStringWithin(maxBytes: number): string | undefined {
    const length = this.#readRawHeader(this.#peek(), Infinity);
    this.#at += length;
    return length > maxBytes ? undefined : decodeUtf8(this.#bytes, this.#at - length, this.#at);
  }

  /** Skips a string without decoding it. */
  skipString(): void {
    const length = this.#readRawHeader(this.#peek(), Infinity);
    this.#at += length;
  }

  /** Reads an integer from 0 to `max`, which must be a safe integer. Nil is read as 0. */
  readUnsigned(max: number): number {
    const first = this.#peek();
    if (first < 0x80) {
      this.#at += 1;
      if (first > max) throw outOfRange();
      return first;
    }
    return this.readSigned(0, max);
  }

  /** Reads an unsigned 64-bit integer. Nil is read as 0. */
  readUnsigned64(): bigint {
    if (this.#peek() !== prefix.uint64) return BigInt(this.#readNonNegative());
    this.#take(1);
    const high = this.#readBits32();
    return (BigInt(high) << 32n) | BigInt(this.#readBits32());
  }

  /** Reads an integer from `min` to `max`, which must both be safe integers. Nil is read as 0. */
  readSigned(min: number, max: number): number {
    const value = this.#readInteger();
    // `#readInteger` returns a bigint only for a value beyond the safe integer range. Such a value
    // cannot lie between `min` and `max`.
    if (typeof value === "bigint" || value < min || value > max) throw outOfRange();
    return value;
  }

  /** Reads a signed 64-bit integer. Nil is read as 0. */
  readSigned64(): bigint {
    const value = BigInt(this.#readInteger());
    if (value > 0x7fff_ffff_ffff_ffffn) throw outOfRange();
    return value;
  }

  /** Reads a boolean, also accepting the integers 0 and 1. Nil is read as false. */
  readBoolean(): boolean {
    const first = this.#peek();
    if (first === prefix.true || first === prefix.false) {
      this.#at += 1;
      return first === prefix.true;
    }
    return this.readSigned(0, 1) === 1;
  }

  /** Reads a 64-bit float, also accepting 32-bit floats and integers. Nil is read as 0. */
  readFloat64(): number {
    const first = this.#peek();
    if (first !== prefix.float64 && first !== prefix.float32) return Number(this.#readInteger());
    this.#take(1);
    float.setUint32(0, this.#readBits32());
    if (first === prefix.float32) return float.getFloat32(0);
    float.setUint32(4, this.#readBits32());
    return float.getFloat64(0);
  }

  /**
   * Skips one value of any type.
   *
   * @throws {WireError} `too-deep` if nesting exceeds 32 levels.
   */
  skip(): void {
    skipper.reset();
    do {
      const end = Math.min(this.#at + SKIP_STEP_BYTES, this.#end);
      const chargedCount = skipper.nestedCount;
      this.#at = skipper.scan(this.#bytes, this.#at, end);
      if (end === this.#end && !skipper.isComplete) throw truncated();
      this.charge(skipper.nestedCount - chargedCount);
    } while (!skipper.isComplete);
  }

  #readRecordArray(fields: MsgpackFields, readField: (index: number) => void): void {
    const size = this.readArrayHeader();
    for (let i = 0; i < size; i += 1) {
      if (i < fields.names.length) readField(i);
      else this.skip();
    }
  }

  /** Reads a key and returns its index in `keys`, or −1 if the key is unknown. */
  #readFieldKey(keys: readonly Uint8Array[], expected: number): number {
    // Fast path: peers write keys in sorted order, so the next key is nearly always predictable.
    const likely = keys[expected];
    if (likely !== undefined && this.takeBytes(likely)) return expected;
    const length = this.#readRawHeader(this.#peek(), Infinity);
    const start = this.#at;
    this.#at += length;
    return keys.findIndex((key) => {
      if (key.length !== length + 1) return false;
      for (let i = 0; i < length; i += 1) if (key[i + 1] !== this.#bytes[start + i]) return false;
      return true;
    });
  }

  /** Reads a string's length (0 for nil), and checks that the input contains that many bytes. */
  #readRawHeader(first: number, maxBytes: number): number {
    let length = 0;
    if ((first & 0xe0) === prefix.fixraw) {
      length = first & 0x1f;
      this.#at += 1;
    } else if (first === prefix.str8 || first === prefix.bin8) {
      length = this.#readSize(1);
    } else if (first === prefix.raw16 || first === prefix.bin16) {
      length = this.#readSize(2);
    } else if (first === prefix.raw32 || first === prefix.bin32) {
      length = this.#readSize(4);
    } else if (first === NIL) {
      this.#at += 1;
    } else {
      throw unexpected("a string");
    }
    if (length > maxBytes)
      throw new WireError("too-large", `a string has more than ${maxBytes} bytes`);
    if (length > this.#end - this.#at) throw truncated();
    return length;
  }

  #readByteArray(maxBytes: number): Uint8Array {
    const size = this.readArrayHeader();
    if (size > maxBytes)
      throw new WireError("too-large", `a string has more than ${maxBytes} bytes`);
    const bytes = new Uint8Array(size);
    for (let i = 0; i < size; i += 1) bytes[i] = this.readUnsigned(255);
    return bytes;
  }

  #readNonNegative(): number | bigint {
    const value = this.#readInteger();
    if (value < 0) throw outOfRange();
    return value;
  }

  /** Reads an integer of any width. Returns a bigint only if the value is not a safe integer. */
  #readInteger(): number | bigint {
    const first = this.#take(1);
    if (first < 0x80) return first;
    if (first >= prefix.negativeFixint) return first - 256;
    switch (first) {
      case NIL:
        return 0;
      case prefix.uint8:
        return this.#take(1);
      case prefix.int8:
        return (this.#take(1) << 24) >> 24;
      case prefix.uint16:
        return this.#readBits16();
      case prefix.int16:
        return (this.#readBits16() << 16) >> 16;
      case prefix.uint32:
        return this.#readBits32();
      case prefix.int32:
        return this.#readBits32() | 0;
      case prefix.uint64:
        return narrowed(this.#readBits32(), this.#readBits32());
      case prefix.int64:
        return narrowed(this.#readBits32() | 0, this.#readBits32());
      default:
        throw unexpected("an integer");
    }
  }

  #readBits16(): number {
    return (this.#take(1) << 8) | this.#take(1);
  }

  #readBits32(): number {
    const at = this.#at;
    if (at + 4 > this.#end) throw truncated();
    this.#at = at + 4;
    const bytes = this.#bytes;
    const low = ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
    return (((bytes[at] ?? 0) << 24) | low) >>> 0;
  }

  /** Skips the type byte and reads the 1-, 2- or 4-byte length that follows it. */
  #readSize(width: number): number {
    this.#take(1);
    return width === 1 ? this.#take(1) : width === 2 ? this.#readBits16() : this.#readBits32();
  }

  /**
   * Reads the element count from a map or array header, and checks it against the remaining input.
   *
   * @param narrow - the type byte of the short form, whose low four bits hold the count.
   * @param wide - the type byte of the 16-bit form. The 32-bit form uses `wide + 1`.
   * @param bytesEach - the minimum encoded size of one element.
   */
  #readCount(narrow: number, wide: number, bytesEach: number): number {
    const first = this.#peek();
    let count = 0;
    if ((first & 0xf0) === narrow) {
      this.#at += 1;
      count = first & 0x0f;
    } else if (first === wide) {
      count = this.#readSize(2);
    } else if (first === wide + 1) {
      count = this.#readSize(4);
    } else if (!this.takeNil()) {
      throw unexpected(narrow === prefix.fixmap ? "a map" : "an array");
    }
    if (count * bytesEach > this.#end - this.#at) throw truncated();
    this.charge(count);
    return count;
  }

  #peek(): number {
    if (this.#at >= this.#end) throw truncated();
    return this.#bytes[this.#at] ?? 0;
  }

  /** Returns the next byte and advances by `count` bytes. */
  #take(count: number): number {
    const byte = this.#peek();
    this.#at += count;
    return byte;
  }
}

function isArray(first: number): boolean {
  return (first & 0xf0) === prefix.fixarray || first === prefix.array16 || first === prefix.array32;
}

/** Combines two 32-bit halves into a number, or into a bigint if a number would lose precision. */
function narrowed(high: number, low: number): number | bigint {
  const wide = high * 0x1_0000_0000 + low;
  return Number.isSafeInteger(wide) ? wide : (BigInt(high) << 32n) + BigInt(low);
}

function truncated(): WireError {
  return new WireError("truncated", "a value is truncated");
}

function overBudget(): WireError {
  return new WireError("too-many", "a message has more values than its decoding budget allows");
}

function unexpected(wanted: string): WireError {
  return new WireError("malformed", `wrong value type: expected ${wanted}`);
}

function outOfRange(): WireError {
  return new WireError("out-of-range", "a number does not fit its field");
}
