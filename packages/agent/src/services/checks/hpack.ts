/**
 * The headers of HTTP/2, as far as one call of gRPC needs them: the status, and names that the server
 * spells out, with values in ASCII.
 *
 * Source: RFC 7541 (HPACK).
 */

/** A name that this reader does not know is empty. */
export type HeaderField = readonly [name: string, value: string];

/** The fixed table has this many entries. Those that a server adds follow, the newest first. */
const STATIC_TABLE_SIZE = 61;
/** Its entries from index 8 on. */
const STATIC_TABLE_STATUSES = ["200", "204", "206", "304", "400", "404", "500"];
const FIRST_STATUS_INDEX = 8;

/** By the length of their Huffman codes in bits. The codes count upwards. Source: appendix B. */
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

/** Spells every field out. */
export function encodeFields(fields: readonly HeaderField[]): Buffer {
  const withLength = (text: string): readonly Buffer[] => {
    const bytes = Buffer.from(text);
    const more = bytes.length < 0x7f ? [] : encodeVarint(bytes.length - 0x7f);
    return [Buffer.from([Math.min(bytes.length, 0x7f), ...more]), bytes];
  };
  return Buffer.concat(fields.flatMap((field) => [Buffer.of(0), ...field.flatMap(withLength)]));
}

/** Seven bits in each byte, the lowest first. The eighth says that more follow. */
export function encodeVarint(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...encodeVarint(value >> 7)];
}

/** Reads the blocks of one connection, in their order. */
export class HpackDecoder {
  /** The oldest first. None is dropped, since a server names only those that it still has. */
  readonly #dynamicTable: HeaderField[] = [];
  #block: Buffer = Buffer.alloc(0);
  #offset = 0;

  /** @throws {RangeError} if the block ends within a field. */
  read(block: Buffer): readonly HeaderField[] {
    [this.#block, this.#offset] = [block, 0];
    const fields: HeaderField[] = [];
    while (this.#offset < block.length) {
      const first = block.readUInt8(this.#offset);
      if (first & 0x80) fields.push(this.#entry(this.#readInteger(7)));
      else if (first & 0x40) fields.push(this.#add(this.#readLiteral(6)));
      // A new size of the table.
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

  /** It begins in the low bits of a byte, and goes on as a `sevenBitNumber` if all of them are set. */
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

/** The text ends before a character that is not printable ASCII. */
function decodeHuffman(bytes: Buffer): string {
  let text = "";
  // `rank` is the code so far, less the first code of its length.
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
