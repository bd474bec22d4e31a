/**
 * A msgpack encoder for memberlist's dialect. See `msgpack-dialect.ts`.
 *
 * Messages are written consecutively into a shared slab and returned as views, so one allocation
 * serves about a hundred pings without any copying.
 */
import { NIL, prefix } from "./msgpack-dialect.ts";
import { utf8ByteLength, writeUtf8 } from "../utf8.ts";

/**
 * The size of a slab, the buffer that consecutive messages share. It is small, because one
 * long-lived message keeps its entire slab from being garbage-collected.
 */
const SLAB_BYTES = 8192;

/**
 * A finished message larger than this gets its own array, instead of being returned as a view of
 * the shared buffer.
 */
const MAX_SHARED_BYTES = 2048;

const float = new DataView(new ArrayBuffer(8));

/**
 * Encodes messages one at a time. Call `finish` after each message.
 *
 * @example
 * const writer = new MsgpackWriter();
 * writer.writeMapHeader(1);
 * writer.writeKey(encodeKey("SeqNo"));
 * writer.writeUnsigned(300);
 * writer.finish().length; // => 10
 */
export class MsgpackWriter {
  #bytes: Uint8Array = new Uint8Array(SLAB_BYTES);
  /**
   * The offset of the current message. Earlier bytes belong to finished messages and must not
   * change.
   */
  #start = 0;
  #at = 0;

  /** Discards everything written since the last `finish`. */
  reset(): void {
    this.#at = this.#start;
  }

  /** Bytes written since the last `finish` or `reset`. */
  get length(): number {
    return this.#at - this.#start;
  }

  /**
   * Returns the current message and starts a new one. The result may be a view of the slab, but is
   * never overwritten.
   */
  finish(): Uint8Array {
    const { length } = this;
    if (length > MAX_SHARED_BYTES) {
      const message = this.#bytes.slice(this.#start, this.#at);
      // If the slab was enlarged for this message, replace it. Otherwise a later small message
      // would keep the whole large slab in memory.
      if (this.#bytes.length > SLAB_BYTES) this.#replace(new Uint8Array(SLAB_BYTES));
      this.#at = this.#start;
      return message;
    }
    const message = this.#bytes.subarray(this.#start, this.#at);
    this.#start = this.#at;
    return message;
  }

  /** Writes one byte verbatim, such as a message type. */
  writeByte(byte: number): void {
    this.#reserve(1);
    this.#bytes[this.#at++] = byte;
  }

  /** Writes bytes verbatim, without a msgpack header. */
  writeBytes(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#put(bytes);
  }

  /** Writes a map header, which must be followed by `size` key-value pairs. */
  writeMapHeader(size: number): void {
    this.#writeHeader(size, prefix.fixmap, 16, prefix.map16);
  }

  /** Writes an array header, which must be followed by `size` values. */
  writeArrayHeader(size: number): void {
    this.#writeHeader(size, prefix.fixarray, 16, prefix.array16);
  }

  /** Writes a key that was pre-encoded by `encodeKey`. */
  writeKey(key: Uint8Array): void {
    this.#reserve(key.length);
    this.#put(key);
  }

  /**
   * Writes bytes as msgpack's legacy raw type, never as its bin type. `undefined` is written as
   * nil, but an empty array is not.
   */
  writeRaw(bytes: Uint8Array | undefined): void {
    if (bytes === undefined) {
      this.writeNil();
      return;
    }
    this.#writeHeader(bytes.length, prefix.fixraw, 32, prefix.raw16);
    this.#reserve(bytes.length);
    this.#put(bytes);
  }

  /**
   * Writes a string as msgpack's legacy raw type, never as str8. The string is encoded as by
   * `encodeUtf8`, which restores any bytes that were not valid UTF-8.
   */
  writeString(text: string): void {
    const length = text.length;
    if (length < 32) {
      this.#reserve(1 + length);
      const bytes = this.#bytes;
      const at = this.#at;
      let i = 0;
      for (; i < length; i += 1) {
        const unit = text.charCodeAt(i);
        if (unit >= 0x80) break;
        bytes[at + 1 + i] = unit;
      }
      if (i === length) {
        bytes[at] = prefix.fixraw | length;
        this.#at = at + 1 + length;
        return;
      }
    }
    const byteLength = utf8ByteLength(text);
    this.#writeHeader(byteLength, prefix.fixraw, 32, prefix.raw16);
    this.#reserve(byteLength);
    this.#at = writeUtf8(text, this.#bytes, this.#at);
  }

  /**
   * Writes an unsigned integer in its shortest encoding.
   *
   * @throws {RangeError} unless the value is an integer from 0 to 2⁵³ − 1.
   */
  writeUnsigned(value: number): void {
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new RangeError(`expected an unsigned integer of at most 53 bits, got ${value}`);
    }
    this.#reserve(9);
    if (value < 0x80) {
      this.#bytes[this.#at++] = value;
    } else if (value < 0x100) {
      this.#bytes[this.#at++] = prefix.uint8;
      this.#bytes[this.#at++] = value;
    } else if (value < 0x1_0000) {
      this.#put16(prefix.uint16, value);
    } else if (value < 0x1_0000_0000) {
      this.#put32(prefix.uint32, value);
    } else {
      this.#put64(prefix.uint64, Math.floor(value / 0x1_0000_0000), value >>> 0);
    }
  }

  /**
   * Writes an unsigned 64-bit integer in its shortest encoding.
   *
   * @throws {RangeError} unless the value is between 0 and 2⁶⁴ − 1.
   */
  writeUnsigned64(value: bigint): void {
    if (value < 0n || value > 0xffff_ffff_ffff_ffffn) {
      throw new RangeError(`expected an unsigned integer of at most 64 bits, got ${value}`);
    }
    if (value <= 0x1f_ffff_ffff_ffffn) {
      this.writeUnsigned(Number(value));
      return;
    }
    this.#reserve(9);
    this.#put64(prefix.uint64, Number(value >> 32n), Number(value & 0xffff_ffffn));
  }

  /**
   * Writes a signed integer as some versions of memberlist's codec do. Values of 128 and above use
   * int16 or a wider signed type, so 200 is encoded as `d1 00 c8`.
   *
   * @throws {RangeError} unless the value is a safe integer or a signed 64-bit bigint.
   */
  writeSigned(value: number | bigint): void {
    if (typeof value === "bigint") {
      if (value < -0x8000_0000_0000_0000n || value > 0x7fff_ffff_ffff_ffffn) {
        throw new RangeError(`expected a signed integer of at most 64 bits, got ${value}`);
      }
    } else if (!Number.isSafeInteger(value)) {
      throw new RangeError(`expected a safe integer, got ${value}`);
    }
    this.#reserve(9);
    if (value >= -32 && value < 128) {
      this.#bytes[this.#at++] = Number(value);
    } else if (value >= -128 && value < 0) {
      this.#bytes[this.#at++] = prefix.int8;
      this.#bytes[this.#at++] = Number(value);
    } else if (value >= -0x8000 && value < 0x8000) {
      this.#put16(prefix.int16, Number(value));
    } else if (value >= -0x8000_0000 && value < 0x8000_0000) {
      this.#put32(prefix.int32, Number(value));
    } else {
      const wide = BigInt(value);
      this.#put64(prefix.int64, Number(wide >> 32n), Number(wide & 0xffff_ffffn));
    }
  }

  /** Writes a boolean. */
  writeBoolean(value: boolean): void {
    this.writeByte(value ? prefix.true : prefix.false);
  }

  /** Writes a number as a 64-bit float, even if it has a shorter encoding. */
  writeFloat64(value: number): void {
    float.setFloat64(0, value);
    this.#reserve(9);
    this.#put64(prefix.float64, float.getUint32(0), float.getUint32(4));
  }

  /** Writes one nil. */
  writeNil(): void {
    this.writeByte(NIL);
  }

  /** Writes several nils. */
  writeNils(count: number): void {
    this.#reserve(count);
    this.#bytes.fill(NIL, this.#at, this.#at + count);
    this.#at += count;
  }

  /**
   * Writes the header of a map, array or string in its shortest form.
   *
   * @param narrow - the type byte of the short form, whose low bits hold a size below
   *   `narrowLimit`.
   * @param wide - the type byte of the 16-bit form. The 32-bit form uses `wide + 1`.
   */
  #writeHeader(size: number, narrow: number, narrowLimit: number, wide: number): void {
    if (!Number.isInteger(size) || size < 0 || size > 0xffff_ffff) {
      throw new RangeError(`expected a size of at most 32 bits, got ${size}`);
    }
    this.#reserve(5);
    if (size < narrowLimit) {
      this.#bytes[this.#at++] = narrow | size;
    } else if (size < 0x1_0000) {
      this.#put16(wide, size);
    } else {
      this.#put32(wide + 1, size);
    }
  }

  #put(bytes: Uint8Array): void {
    const target = this.#bytes;
    const at = this.#at;
    // A loop is faster than `set` for short arrays such as keys and addresses.
    if (bytes.length > 24) {
      target.set(bytes, at);
    } else {
      for (let i = 0; i < bytes.length; i += 1) target[at + i] = bytes[i] ?? 0;
    }
    this.#at = at + bytes.length;
  }

  #put16(first: number, value: number): void {
    const at = this.#at;
    this.#bytes[at] = first;
    this.#bytes[at + 1] = value >>> 8;
    this.#bytes[at + 2] = value;
    this.#at = at + 3;
  }

  #put32(first: number, value: number): void {
    const at = this.#at;
    this.#bytes[at] = first;
    this.#bytes[at + 1] = value >>> 24;
    this.#bytes[at + 2] = value >>> 16;
    this.#bytes[at + 3] = value >>> 8;
    this.#bytes[at + 4] = value;
    this.#at = at + 5;
  }

  #put64(first: number, high: number, low: number): void {
    this.#put32(first, high);
    // `#put32` writes a type byte before the value, but the low 32 bits must not have one. So step
    // back one byte, and pass the byte that is already there as the type byte.
    const last = this.#bytes[this.#at - 1] ?? 0;
    this.#at -= 1;
    this.#put32(last, low);
  }

  #reserve(bytes: number): void {
    if (this.#at + bytes <= this.#bytes.length) return;
    const written = this.#bytes.subarray(this.#start, this.#at);
    const needed = written.length + bytes;
    this.#replace(new Uint8Array(needed <= SLAB_BYTES / 2 ? SLAB_BYTES : 2 * needed));
    this.#bytes.set(written);
    this.#at = written.length;
  }

  #replace(slab: Uint8Array): void {
    this.#bytes = slab;
    this.#start = 0;
    this.#at = 0;
  }
}
