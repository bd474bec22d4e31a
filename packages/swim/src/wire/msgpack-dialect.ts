/**
 * The kind of msgpack that the reference uses: the old format, in which byte strings and texts are both
 * "raw", and in which str8, bin and ext do not exist.
 *
 * We write only this format (`MsgpackWriter`), because members up to memberlist 0.5.0 cannot read the newer
 * one. We read everything that the codec of any member writes or reads (`MsgpackReader`): records as maps
 * or arrays; byte strings as raw, str, bin or arrays of small integers; integers in any form; nil as the
 * zero value.
 *
 * A record is a map whose keys are the field names in ascending byte order. Writers must write the keys in
 * this order. Readers accept any order, but are fastest with this one.
 *
 * Source: wire specification §9.
 */
import { nameByteLength, writeName } from "./utf8.ts";

/** First bytes of values; the `fix…` ones carry a number in their low bits. Source: msgpack specification. */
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

/** The first and only byte of nil. */
export const NIL = 0xc0;

/** How deeply unknown values may be nested. The reference allows 1023 levels. */
export const MAX_DEPTH = 32;

/** The most keys of a record, known and unknown. Source: wire specification §13. */
export const MAX_RECORD_KEYS = 64;

/**
 * A field name of at most 31 bytes with its header, for `MsgpackWriter.writeKey`. @throws {RangeError}
 *
 * @internal
 */
export function encodeKey(name: string): Uint8Array {
  const length = nameByteLength(name);
  if (length > 31) throw new RangeError(`a field name must be at most 31 bytes, got ${length}`);
  // A starting process calls this a hundred times before V8 has compiled it, so create only one array.
  const bytes = new Uint8Array(1 + length);
  bytes[0] = prefix.fixraw | length;
  writeName(name, bytes, 1);
  return bytes;
}

/** The fields of a record, in the order of a map. */
export interface SortedFields {
  /** The keys in ascending byte order, in which records are written. */
  readonly keys: readonly Uint8Array[];
  /** For each of `keys`, its index in `names`. */
  readonly indexes: readonly number[];
}

function sortFields(names: readonly string[]): SortedFields {
  const indexes = [...names.keys()].sort((a, b) => ((names[a] ?? "") < (names[b] ?? "") ? -1 : 1));
  return { keys: indexes.map((index) => encodeKey(names[index] ?? "")), indexes };
}

/**
 * The field names of one kind of record.
 *
 * @internal
 * @example
 * const fields = new MsgpackFields(["SeqNo", "Payload"]);
 * fields.names[1]; // => "Payload"
 */
export class MsgpackFields {
  /** In the order in which the reference declares them. Records that are written as arrays use this order. */
  readonly names: readonly string[];
  #sorted: SortedFields | undefined;

  /** @param names - in declaration order, ASCII. */
  constructor(names: readonly string[]) {
    this.names = names;
  }

  /** Created when the first such record is read, because most processes need only a few kinds. */
  get sorted(): SortedFields {
    return (this.#sorted ??= sortFields(this.names));
  }
}
