/**
 * The msgpack dialect that memberlist uses. It follows the old specification, which has a single
 * "raw" type for strings and bytes, and has no str8, bin or ext types.
 *
 * `MsgpackWriter` writes only this dialect, because memberlist 0.5.0 and earlier cannot read the
 * newer types. `MsgpackReader` accepts every form that any memberlist version does:
 *
 * - records as maps or arrays
 * - byte strings as raw, str, bin or arrays of small integers
 * - integers of any width
 * - nil as the zero value of any type
 *
 * A record must be written as a map with its field names in ascending byte order. The reader
 * accepts any order, but is fastest with sorted keys.
 *
 * Source: wire specification §9.
 */
import { utf8ByteLength, writeUtf8 } from "../utf8.ts";

/**
 * The msgpack type bytes. The `fix…` types embed a length or value in their low bits.
 *
 * Source: msgpack specification.
 */
export const prefix = {
  fixmap: 0x80,
  fixarray: 0x90,
  fixraw: 0xa0,
  false: 0xc2,
  true: 0xc3,
  bin8: 0xc4,
  bin16: 0xc5,
  bin32: 0xc6,
  ext8: 0xc7,
  ext16: 0xc8,
  ext32: 0xc9,
  float32: 0xca,
  float64: 0xcb,
  uint8: 0xcc,
  uint16: 0xcd,
  uint32: 0xce,
  uint64: 0xcf,
  int8: 0xd0,
  int16: 0xd1,
  int32: 0xd2,
  int64: 0xd3,
  fixext1: 0xd4,
  fixext16: 0xd8,
  str8: 0xd9,
  raw16: 0xda,
  raw32: 0xdb,
  array16: 0xdc,
  array32: 0xdd,
  map16: 0xde,
  map32: 0xdf,
  negativeFixint: 0xe0,
} as const;

/** The one-byte encoding of nil. */
export const NIL = 0xc0;

/**
 * The maximum nesting depth of a value that is skipped or scanned, such as an unknown field.
 * memberlist allows 1023 levels.
 */
export const MAX_DEPTH = 32;

/**
 * The maximum number of keys in a record, including unknown keys. Source: wire specification §13.
 */
export const MAX_RECORD_KEYS = 64;

/**
 * Pre-encodes a field name for `MsgpackWriter.writeKey`.
 *
 * @throws {RangeError} if the name exceeds 31 bytes.
 */
export function encodeKey(name: string): Uint8Array {
  const length = utf8ByteLength(name);
  if (length > 31) throw new RangeError(`a field name must be at most 31 bytes, got ${length}`);
  // Write the name straight into the result, without a temporary array. This function runs about
  // 100 times during startup, when V8 has not optimised it yet.
  const bytes = new Uint8Array(1 + length);
  bytes[0] = prefix.fixraw | length;
  writeUtf8(name, bytes, 1);
  return bytes;
}

/** A record's field names, in the order in which they are written. */
export interface SortedFields {
  /** The encoded keys, in ascending byte order. */
  readonly keys: readonly Uint8Array[];
  /** For each element of `keys`, the index of that field in `MsgpackFields.names`. */
  readonly indexes: readonly number[];
}

function sortFields(names: readonly string[]): SortedFields {
  const indexes = [...names.keys()].sort((a, b) => ((names[a] ?? "") < (names[b] ?? "") ? -1 : 1));
  return { keys: indexes.map((index) => encodeKey(names[index] ?? "")), indexes };
}

/**
 * The field names of one kind of record.
 *
 * @example
 * const fields = new MsgpackFields(["SeqNo", "Payload"]);
 * fields.names[1]; // => "Payload"
 */
export class MsgpackFields {
  /** The field names in Go declaration order, which is the order used by array-encoded records. */
  readonly names: readonly string[];
  #sorted: SortedFields | undefined;

  /**
   * Describes a record with the given fields.
   *
   * @param names - ASCII field names, in the order of the Go struct's declaration.
   */
  constructor(names: readonly string[]) {
    this.names = names;
  }

  /**
   * The sorted keys. They are computed lazily, because most processes use only a few record types.
   */
  get sorted(): SortedFields {
    return (this.#sorted ??= sortFields(this.names));
  }
}
