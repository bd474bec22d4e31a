/**
 * LZW compression as in the reference: codes of 9 to 12 bits, packed with the least significant bit first.
 *
 * Codes 0…255 are bytes, 256 clears the table, 257 ends the data, and 258… are table entries. The width of
 * the codes depends only on the number of data codes since the table was cleared last, so that the reader
 * knows it. The output has the same bytes as that of the reference.
 *
 * Both directions work in blocks of codes with one width. This is for V8: if the very first call of a loop
 * takes long, V8 compiles the loop for that call alone, and later calls take 50 % longer. With blocks, the
 * loop is called often, and V8 compiles it well.
 *
 * Source: wire specification §7; T. Welch, "A technique for high-performance data compression",
 * IEEE Computer 17 (6), 1984.
 */
import { WireError } from "./errors.ts";
import type { ScratchBuffer } from "./scratch-buffer.ts";
import { newScratchBuffer, sharedScratchBuffer } from "./scratch-buffer.ts";

const CLEAR_CODE = 256;
const END_CODE = 257;
const FIRST_ENTRY = 258;
const LAST_ENTRY = 4095;
const MIN_CODE_BITS = 9;
const MAX_CODE_BITS = 12;
/** After this many data codes, the writer clears the table. Source: wire specification §7. */
const CODES_PER_TABLE = 3838;

/** How many bytes one block reads when compressing, or writes when decompressing. */
const BLOCK_BYTES = 1_024;

/** The number of the entry at which codes become wider; `ofWidest` if they have the greatest width. */
function nextSwitch(width: number, ofWidest: number): number {
  return width === MAX_CODE_BITS ? ofWidest : FIRST_ENTRY + (1 << width) - END_CODE;
}

/**
 * Compresses.
 *
 * @param bytes - may be empty.
 * @returns new bytes; at least 3, at most about one and a half times as many as given.
 *
 * @example
 * [...compressLzw(new Uint8Array(0))]; // => [0, 3, 2]
 */
export function compressLzw(bytes: Uint8Array): Uint8Array {
  return new LzwCompression(bytes).finish();
}

/**
 * The first part of the writer's table. For each prefix code it has the byte that followed it first, and
 * the entry for both, in 8 + 12 bits; −1 is none. Two of three bytes are found here. It needs a quarter of
 * the memory of the second part, `slots`.
 */
const firstFollowers = new Int32Array(LAST_ENTRY + 1);

/**
 * The second part of the writer's table, a hash table with open addressing. A slot has the prefix code, the
 * next byte and the number of the entry, in 12 + 8 + 12 bits; 0 is a free slot. Short inputs use only a
 * part of it, because it takes long to clear all of it.
 */
const slots = new Int32Array(16_384);

/** 2³² divided by the golden ratio: spreads keys that differ in few bits. Source: Knuth, TAOCP 3, §6.4. */
const HASH_FACTOR = 0x9e37_79b1 | 0;

class LzwCompression {
  readonly #bytes: Uint8Array;
  readonly #output: Uint8Array<ArrayBuffer>;
  readonly #slotBits: number;
  /** Where the next byte is read. `#prefix` is the code for the bytes before it that are not written yet. */
  #at = 1;
  #prefix: number;
  #entry = FIRST_ENTRY;
  #width = MIN_CODE_BITS;
  /** Written, but not a whole byte yet: at most 7 bits. */
  #bits = 0;
  #bitCount = 0;
  #written = 0;

  constructor(bytes: Uint8Array) {
    const length = bytes.length;
    this.#bytes = bytes;
    // A code stands for at least one byte and has at most 12 bits; a clear comes every 3838 codes.
    this.#output = sharedScratchBuffer(Math.ceil(length * 1.5) + (length >>> 9) + 16).bytes;
    this.#slotBits = Math.min(14, 34 - Math.clz32(length));
    this.#prefix = bytes[0] ?? 0;
  }

  /** All of it. */
  finish(): Uint8Array {
    const length = this.#bytes.length;
    this.#startTable();
    while (this.#at < length) {
      this.#writeBlock(Math.min(this.#at + BLOCK_BYTES, length), this.#nextSwitch());
      this.#switchWidth();
    }
    if (length > 0) {
      this.#write(this.#prefix);
      this.#entry += 1;
      this.#switchWidth();
    }
    this.#write(END_CODE);
    if (this.#bitCount > 0) this.#output[this.#written++] = this.#bits;
    return this.#output.slice(0, this.#written);
  }

  /** Reads up to `until`, or until the entry `switchAt` is the next: the codes have one width. */
  #writeBlock(until: number, switchAt: number): void {
    const bytes = this.#bytes;
    const output = this.#output;
    const width = this.#width;
    const hashShift = 32 - this.#slotBits;
    const lastSlot = (1 << this.#slotBits) - 1;
    let at = this.#at;
    let prefix = this.#prefix;
    let entry = this.#entry;
    let bits = this.#bits;
    let bitCount = this.#bitCount;
    let written = this.#written;

    while (at < until && entry < switchAt) {
      const byte = bytes[at++] ?? 0;
      const first = firstFollowers[prefix] ?? 0;
      if (first >>> 12 === byte) {
        prefix = first & 0xfff;
        continue;
      }
      if (first < 0) {
        firstFollowers[prefix] = (byte << 12) | entry;
      } else {
        const key = (prefix << 8) | byte;
        let slot = (Math.imul(key, HASH_FACTOR) >>> hashShift) - 1;
        let found = 0;
        do {
          slot = (slot + 1) & lastSlot;
          found = slots[slot] ?? 0;
        } while (found >>> 12 !== key && found !== 0);
        if (found !== 0) {
          prefix = found & 0xfff;
          continue;
        }
        slots[slot] = (key << 12) | entry;
      }
      // With at most 7 bits waiting and at most 12 in the code, up to two bytes are complete.
      bits |= prefix << bitCount;
      bitCount += width;
      output[written] = bits;
      output[written + 1] = bits >>> 8;
      written += bitCount >>> 3;
      bits >>>= bitCount & 24;
      bitCount &= 7;
      prefix = byte;
      entry += 1;
    }
    this.#at = at;
    this.#prefix = prefix;
    this.#entry = entry;
    this.#bits = bits;
    this.#bitCount = bitCount;
    this.#written = written;
  }

  /** Makes the codes wider if needed, or clears the table if they have the greatest width. */
  #switchWidth(): void {
    if (this.#entry < this.#nextSwitch()) return;
    if (this.#width < MAX_CODE_BITS) this.#width += 1;
    else this.#startTable();
  }

  #nextSwitch(): number {
    return nextSwitch(this.#width, FIRST_ENTRY + CODES_PER_TABLE);
  }

  #startTable(): void {
    this.#write(CLEAR_CODE);
    firstFollowers.fill(-1, 0, FIRST_ENTRY + this.#bytes.length);
    slots.fill(0, 0, 1 << this.#slotBits);
    this.#entry = FIRST_ENTRY;
    this.#width = MIN_CODE_BITS;
  }

  /** Writes one code; the loop over a block does the same for itself. */
  #write(code: number): void {
    this.#bits |= code << this.#bitCount;
    this.#bitCount += this.#width;
    for (; this.#bitCount >= 8; this.#bitCount -= 8) {
      this.#output[this.#written++] = this.#bits;
      this.#bits >>>= 8;
    }
  }
}

/** An entry number that is never reached. The reader uses it when its table is full. */
const NO_ENTRY = 0x7fff_ffff;
/** How many bytes a block may write after its end: the longest string, and the rest of a copied word. */
const OVERRUN_BYTES = 4_096;

/** The memory for decompressing. */
interface ExpansionMemory {
  /**
   * For each entry since the table was cleared: where its string begins in the output. It ends with the
   * first byte of the next one. There are two more places, for the time when the table is full.
   */
  readonly starts: Int32Array;
  readonly workspace: (size: number) => ScratchBuffer;
}

function newMemory(): ExpansionMemory {
  return { starts: new Int32Array(LAST_ENTRY + 3), workspace: newScratchBuffer };
}

const SHARED_MEMORY: ExpansionMemory = { ...newMemory(), workspace: sharedScratchBuffer };

/**
 * Decompresses.
 *
 * @param bytes - data up to an end code. Bytes after it are ignored.
 * @param maxBytes - the most bytes of the result.
 * @returns new bytes.
 * @throws {WireError} `truncated` without an end code, `malformed` for a code that is not yet
 *   defined, `too-large` for more than `maxBytes`.
 */
export function decompressLzw(bytes: Uint8Array, maxBytes: number): Uint8Array {
  const expansion = new LzwExpansion(bytes, maxBytes, SHARED_MEMORY);
  expansion.advance(maxBytes + 1);
  return expansion.takeBytes();
}

/**
 * Decompresses in several steps. A megabyte takes two milliseconds.
 *
 * It stores no strings. The string of entry n is the string of data code n − 258 and one more byte, and
 * these bytes are already next to each other in the output. So an entry is only a position and a length.
 */
export class LzwExpansion {
  readonly #input: DataView;
  readonly #bitLength: number;
  readonly #maxBytes: number;
  readonly #memory: ExpansionMemory;
  #output: ScratchBuffer;
  #written = 0;
  #entry = FIRST_ENTRY;
  #width = MIN_CODE_BITS;
  #bitAt = 0;

  /** @param memory - shared memory, if everything is decompressed in one step. Default: new memory. */
  constructor(bytes: Uint8Array, maxBytes: number, memory: ExpansionMemory = newMemory()) {
    this.#input = windowsOf(bytes);
    this.#bitLength = 8 * bytes.length;
    this.#maxBytes = maxBytes;
    this.#memory = memory;
    this.#output = memory.workspace(Math.min(maxBytes + 1, 4 * bytes.length) + OVERRUN_BYTES);
  }

  /** How many bytes have been decompressed so far. */
  get writtenBytes(): number {
    return this.#written;
  }

  /** The result, as new bytes. */
  takeBytes(): Uint8Array {
    return this.#output.bytes.slice(0, this.#written);
  }

  /** @returns whether it has finished. @throws {WireError} as `decompressLzw`. Then do not call it again. */
  advance(moreBytes: number): boolean {
    // Stop only at one byte too many: after exactly `maxBytes` the end code may follow.
    const pauseAt = Math.min(this.#written + moreBytes, this.#maxBytes + 1);
    while (this.#written < pauseAt) {
      const until = Math.min(this.#written + BLOCK_BYTES, pauseAt);
      this.#makeRoom(until);
      const code = this.#readBlock(until, nextSwitch(this.#width, NO_ENTRY));
      if (this.#written > this.#maxBytes) {
        throw new WireError(
          "too-large",
          `compressed data expands to more than ${this.#maxBytes} bytes`,
        );
      }
      if (code === END_CODE) return true;
      if (code === CLEAR_CODE) {
        this.#entry = FIRST_ENTRY;
        this.#width = MIN_CODE_BITS;
      } else if (this.#entry === nextSwitch(this.#width, NO_ENTRY)) {
        this.#width += 1;
      }
    }
    return false;
  }

  /** Reserves memory for the next block and as many bytes again, but hardly more than `maxBytes`. */
  #makeRoom(until: number): void {
    const former = this.#output.bytes;
    if (until + OVERRUN_BYTES <= former.length) return;
    const size = Math.min(this.#maxBytes + 1, 2 * until) + OVERRUN_BYTES;
    this.#output = this.#memory.workspace(size);
    this.#output.bytes.set(former.subarray(0, this.#written));
  }

  /** Reads codes of one width, up to `until`, `switchAt` or a code that is no data. @returns the last. */
  #readBlock(until: number, switchAt: number): number {
    const input = this.#input;
    const bitLength = this.#bitLength;
    const lastWindow = input.byteLength - 4;
    const width = this.#width;
    const starts = this.#memory.starts;
    const output = this.#output.bytes;
    const view = this.#output.view;
    let written = this.#written;
    let entry = this.#entry;
    let bitAt = this.#bitAt;
    let code = 0;

    while (written < until && entry < switchAt) {
      starts[entry] = written;
      if (bitAt + width > bitLength) {
        throw new WireError("truncated", "compressed data is truncated");
      }
      const at = Math.min(bitAt >>> 3, lastWindow);
      code = (input.getInt32(at, true) >>> (bitAt - 8 * at)) & ((1 << width) - 1);
      bitAt += width;

      if (code < CLEAR_CODE) {
        output[written++] = code;
      } else if (code < FIRST_ENTRY) {
        break;
      } else {
        if (code >= entry) {
          throw new WireError("malformed", "compressed data uses an undefined code");
        }
        let from = starts[code] ?? 0;
        const end = written + (starts[code + 1] ?? 0) - from + 1;
        // Copy the first byte separately, because the string may end with this copy of it. Copy the others
        // eight at a time. If that is too many, they are overwritten later.
        output[written] = output[from] ?? 0;
        for (let to = written; to < end; to += 8, from += 8) {
          view.setInt32(to, view.getInt32(from, true), true);
          view.setInt32(to + 4, view.getInt32(from + 4, true), true);
        }
        written = end;
      }
      if (entry <= LAST_ENTRY + 1) entry += 1;
    }
    this.#written = written;
    this.#entry = entry;
    this.#bitAt = bitAt;
    return code;
  }
}

/** Adds empty bytes at the end, because each code is read together with the bytes around it. */
function windowsOf(bytes: Uint8Array): DataView {
  const readable = bytes.length < 4 ? new Uint8Array(4) : bytes;
  if (readable !== bytes) readable.set(bytes);
  return new DataView(readable.buffer, readable.byteOffset, readable.length);
}
