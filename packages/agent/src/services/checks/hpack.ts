/**
 * A minimal codec for HPACK (HTTP/2 header compression), sufficient for one gRPC call. The decoder
 * recognises only `:status` and the headers whose names the server sends as literal strings. Values
 * must be ASCII.
 *
 * Source: RFC 7541 (HPACK).
 */

/**
 * An HTTP/2 header. The name is empty if the server sent it as an index that this minimal decoder
 * cannot resolve.
 */
export type HeaderField = readonly [name: string, value: string];

/**
 * The number of entries in HPACK's static table. Higher indexes refer to the dynamic table, newest
 * entry first.
 */
const STATIC_TABLE_SIZE = 61;
/** The `:status` values in the static table, starting at index 8. */
const STATIC_TABLE_STATUSES = ["200", "204", "206", "304", "400", "404", "500"];
const FIRST_STATUS_INDEX = 8;

/**
 * HPACK's canonical Huffman code. Maps each code length in bits to the characters that have a code
 * of that length, in ascending order of their codes. Source: RFC 7541, appendix B.
 */
const HUFFMAN_SYMBOLS: Readonly<Record<number, string>> = {
  5: "012aceiost",
  6: " %-./3456789=A_bdfghlmnpru",
  7: ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz",
  8: "&*,;XZ",
  10: '!"()?',
  11: "'+|",
  12: "#>",
  13: "\0$@[]~",
  14: "^}",
  15: "<`{",
  19: "\\",
};
const LONGEST_CODE_BITS = 19;

/** Encodes every field as a literal, without indexing or Huffman coding. */
export function encodeFields(fields: readonly HeaderField[]): Buffer {
  const withLength = (text: string): readonly Buffer[] => {
    const bytes = Buffer.from(text);
    const more = bytes.length < 0x7f ? [] : encodeVarint(bytes.length - 0x7f);
    return [Buffer.from([Math.min(bytes.length, 0x7f), ...more]), bytes];
  };
  return Buffer.concat(fields.flatMap((field) => [Buffer.of(0), ...field.flatMap(withLength)]));
}

/** Encodes a base-128 varint, least significant group first. */
export function encodeVarint(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...encodeVarint(value >> 7)];
}

/** Decodes the header blocks of one connection, which must be passed in order. */
export class HpackDecoder {
  /**
   * HPACK's dynamic table, oldest entry first. Entries are never evicted here. That is safe,
   * because indexes count from the newest entry and a server never refers to an entry that it has
   * evicted.
   */
  readonly #dynamicTable: HeaderField[] = [];
  #block: Buffer = Buffer.alloc(0);
  #offset = 0;

  /**
   * Decodes one header block.
   *
   * @throws {RangeError} if the block ends within a field.
   */
  read(block: Buffer): readonly HeaderField[] {
    [this.#block, this.#offset] = [block, 0];
    const fields: HeaderField[] = [];
    while (this.#offset < block.length) {
      const first = block.readUInt8(this.#offset);
      if (first & 0x80) fields.push(this.#entry(this.#readInteger(7)));
      else if (first & 0x40) fields.push(this.#add(this.#readLiteral(6)));
      // Skip a dynamic table size update.
      else if (first & 0x20) this.#readInteger(5);
      else fields.push(this.#readLiteral(4));
    }
    return fields;
  }

  #add(field: HeaderField): HeaderField {
    this.#dynamicTable.push(field);
    return field;
  }

  #entry(index: number): HeaderField {
    if (index > STATIC_TABLE_SIZE)
      return this.#dynamicTable.at(STATIC_TABLE_SIZE - index) ?? ["", ""];
    const status = STATIC_TABLE_STATUSES[index - FIRST_STATUS_INDEX];
    return status === undefined ? ["", ""] : [":status", status];
  }

  #readLiteral(indexBits: number): HeaderField {
    const index = this.#readInteger(indexBits);
    return [index === 0 ? this.#readString() : this.#entry(index)[0], this.#readString()];
  }

  #readString(): string {
    const isHuffman = (this.#block[this.#offset] ?? 0) >= 0x80;
    const bytes = this.#take(this.#readInteger(7));
    return isHuffman ? decodeHuffman(bytes) : bytes.toString("latin1");
  }

  /**
   * Reads an HPACK integer. It starts in the low `bits` bits of the next byte. If those bits are
   * all ones, a varint follows and is added to the value.
   */
  #readInteger(bits: number): number {
    const full = 2 ** bits - 1;
    let value = this.#take(1).readUInt8() & full;
    for (let [factor, hasMore] = [1, value === full]; hasMore; factor *= 0x80) {
      const byte = this.#take(1).readUInt8();
      value += (byte & 0x7f) * factor;
      hasMore = byte >= 0x80;
    }
    return value;
  }

  #take(count: number): Buffer {
    const [start, end] = [this.#offset, this.#offset + count];
    if (!(end <= this.#block.length)) throw new RangeError("the headers are not valid HTTP/2");
    this.#offset = end;
    return this.#block.subarray(start, end);
  }
}

/** Decodes a Huffman string, stopping at the first character that is not printable ASCII. */
function decodeHuffman(bytes: Buffer): string {
  let text = "";
  // `length` counts the bits read for the current character. `rank` is their value minus the first
  // code of that length, so it is an index into `HUFFMAN_SYMBOLS[length]`.
  let [rank, length] = [0, 0];
  for (let bit = 0; bit < bytes.length * 8 && length < LONGEST_CODE_BITS; bit += 1) {
    rank = 2 * rank + ((bytes.readUInt8(bit >> 3) >> (7 - (bit & 7))) & 1);
    length += 1;
    const characters = HUFFMAN_SYMBOLS[length] ?? "";
    if (rank < characters.length) [text, rank, length] = [text + characters.charAt(rank), 0, 0];
    else rank -= characters.length;
  }
  return text;
}
