/**
 * Codec combinators for gossip and RPC messages. A single declarative schema drives both encoding
 * and decoding. The main entry point is `record`.
 *
 * Nil and empty values differ on the wire, and re-encoding a message must preserve the difference.
 * `optional` therefore decodes nil as `undefined`.
 *
 * Source: wire specification §9.
 */
import { WireError } from "./errors.ts";
import { MsgpackFields, NIL } from "./msgpack-dialect.ts";
import { MsgpackReader } from "./msgpack-reader.ts";
import type { MsgpackWriter } from "./msgpack-writer.ts";

/** The msgpack codec for one type. `read` throws only `WireError`. */
export interface Format<Value> {
  write(writer: MsgpackWriter, value: Value): void;
  read(reader: MsgpackReader): Value;
  /** Whether a field with this value is left out of its record. Default: never. */
  omits?(value: Value): boolean;
}

const ONLY_NIL = Uint8Array.of(NIL);

/**
 * Returns the format's zero value, which is used for nil and for missing fields. Each call creates
 * new objects.
 */
export function zeroValue<Value>(format: Format<Value>): Value {
  return format.read(new MsgpackReader(ONLY_NIL));
}

/** A string, decoded losslessly with `decodeUtf8`. @internal */
export const text: Format<string> = {
  write: (writer, value) => writer.writeString(value),
  read: (reader) => reader.readString(),
};

/** A byte string. It is copied when read, so that it does not retain the whole packet. @internal */
export const bytes: Format<Uint8Array> = {
  write: (writer, value) => writer.writeRaw(value),
  read: (reader) => reader.readRawCopy(),
};

/** A boolean. */
export const flag: Format<boolean> = {
  write: (writer, value) => writer.writeBoolean(value),
  read: (reader) => reader.readBoolean(),
};

/** A 64-bit float. */
export const float: Format<number> = {
  write: (writer, value) => writer.writeFloat64(value),
  read: (reader) => reader.readFloat64(),
};

/** An unsigned 64-bit integer, such as a Lamport time. */
export const unsigned64: Format<bigint> = {
  write: (writer, value) => writer.writeUnsigned64(value),
  read: (reader) => reader.readUnsigned64(),
};

/** A signed 64-bit integer. */
export const signed64: Format<bigint> = {
  write: writeSigned,
  read: (reader) => reader.readSigned64(),
};

/** An integer from 0 to `max`. */
export function unsigned(max: number): Format<number> {
  return {
    write(writer, value) {
      if (value > max) {
        throw new RangeError(`expected a number of at most ${max}, got ${value}`);
      }
      writer.writeUnsigned(value);
    },
    read: (reader) => reader.readUnsigned(max),
  };
}

/** An integer from `min` to `max`, for a field that has a signed type in Go. */
export function signed(min: number, max: number): Format<number> {
  return { write: writeSigned, read: (reader) => reader.readSigned(min, max) };
}

/** Extends a format to allow `undefined`, which is encoded as nil. */
export function optional<Value>(format: Format<Value>): Format<Value | undefined> {
  return {
    write: (writer, value) =>
      value === undefined ? writer.writeNil() : format.write(writer, value),
    read: (reader) => (reader.takeNil() ? undefined : format.read(reader)),
  };
}

/**
 * An array.
 *
 * @internal
 * @param limit - the maximum length accepted when decoding.
 * @param items - the plural noun for the elements in error messages.
 */
export function list<Item>(
  item: Format<Item>,
  limit: number,
  items: string,
): Format<readonly Item[]> {
  return {
    write(writer, values) {
      writer.writeArrayHeader(values.length);
      for (const value of values) item.write(writer, value);
    },
    read(reader) {
      const length = checkedCount(reader.readArrayHeader(), limit, items);
      const values: Item[] = [];
      while (values.length < length) values.push(item.read(reader));
      return values;
    },
  };
}

/** The entries of a map, which may be decoded lazily during iteration. */
export interface Entries<Value> extends Iterable<readonly [key: string, value: Value]> {
  readonly size: number;
}

/**
 * A map with string keys.
 *
 * @param limit - the maximum number of entries accepted when decoding.
 * @param entries - the plural noun for the entries in error messages.
 */
export function mapOf<Value>(
  value: Format<Value>,
  limit: number,
  entries: string,
): Format<Entries<Value>> {
  return {
    write(writer, map) {
      writer.writeMapHeader(map.size);
      for (const [key, item] of map) {
        writer.writeString(key);
        value.write(writer, item);
      }
    },
    read(reader) {
      const length = checkedCount(reader.readMapHeader(), limit, entries);
      return new Map(Array.from({ length }, () => [reader.readString(), value.read(reader)]));
    },
  };
}

/**
 * Validates a declared element count before any element is decoded.
 *
 * @throws {WireError} `too-many` if `count` exceeds `limit`.
 */
export function checkedCount(count: number, limit: number, items: string): number {
  if (count > limit)
    throw new WireError("too-many", `${count} ${items} exceed the limit of ${limit}`);
  return count;
}

/** Maps each property to its wire name and format, in the declaration order of the Go struct. */
type Fields<Value> = {
  readonly [Name in Exclude<keyof Value, "kind">]-?: readonly [string, Format<Value[Name]>];
};

/**
 * Creates the format of a record, which is encoded as a map with sorted keys. Decoding tolerates
 * any key order, unknown fields and missing fields. It also accepts an array of the fields in
 * declaration order.
 *
 * @internal
 * @param description - the fields, plus an optional `kind` discriminant that is not encoded.
 *
 * @example
 * const nack = record<NackMessage>({ kind: "nack", sequenceNumber: ["SeqNo", unsigned(0xffff_ffff)] });
 */
export function record<Value extends object>(
  description: NoInfer<Fields<Value> & Pick<Value, "kind" & keyof Value>>,
): Format<Value> {
  const { kind, ...fields } = description as { readonly kind?: string };
  const start = kind === undefined ? () => ({}) : () => ({ kind });
  // `start` creates an incomplete `Value`. The cast is safe because `RecordFormat.read` adds the
  // remaining fields.
  return new RecordFormat(start as () => Value, fields as Fields<Value>);
}

const MISSING = Symbol("missing");

/** The implementation of `record`. */
export class RecordFormat<Value extends object> implements Format<Value> {
  readonly #start: () => Value;
  readonly #fields: MsgpackFields;
  readonly #names: readonly string[];
  readonly #formats: readonly Format<unknown>[];
  readonly #hasOmissions: boolean;
  /** `MISSING` for each field. Copying an array is faster than filling a new one. */
  readonly #noItems: readonly unknown[];
  /** The zero value of each field, once it is known to be a primitive, which records can share. */
  readonly #zeros: unknown[];

  /**
   * Creates the format of a record with these fields.
   *
   * @param start - creates the object to decode into. Its properties are defaults for missing
   *   fields.
   */
  constructor(start: () => Value, fields: Fields<Value>) {
    const parts = Object.entries<readonly [string, Format<unknown>]>(fields);
    this.#start = start;
    this.#fields = new MsgpackFields(parts.map(([, [field]]) => field));
    this.#names = parts.map(([name]) => name);
    this.#formats = parts.map(([, [, format]]) => format);
    this.#hasOmissions = this.#formats.some((format) => "omits" in format);
    this.#noItems = parts.map(() => MISSING);
    this.#zeros = this.#noItems.slice();
  }

  write(writer: MsgpackWriter, value: Value): void {
    const { keys, indexes } = this.#fields.sorted;
    writer.writeMapHeader(keys.length - (this.#hasOmissions ? this.#omittedCount(value) : 0));
    for (let at = 0; at < keys.length; at += 1) {
      const index = indexes[at] as number;
      const item = value[this.#names[index] as keyof Value];
      const format = this.#formats[index] as Format<unknown>;
      if (this.#hasOmissions && format.omits?.(item) === true) continue;
      writer.writeKey(keys[at] as Uint8Array);
      format.write(writer, item);
    }
  }

  read(reader: MsgpackReader): Value {
    const formats = this.#formats;
    const items = this.#noItems.slice();
    reader.readRecord(this.#fields, (index) => {
      items[index] = formats[index]?.read(reader);
    });
    // Assign the properties only after reading all fields, so that the object's property order does
    // not depend on the key order in the input.
    const value = this.#start() as Record<string, unknown>;
    for (let index = 0; index < formats.length; index += 1) {
      const name = this.#names[index] as string;
      if (items[index] !== MISSING) value[name] = items[index];
      else if (formats[index]?.omits === undefined && !(name in value)) {
        reader.charge(1);
        value[name] = this.#zeroOf(index);
      }
    }
    return value as Value;
  }

  #zeroOf(index: number): unknown {
    if (this.#zeros[index] !== MISSING) return this.#zeros[index];
    const zero = zeroValue(this.#formats[index] as Format<unknown>);
    if (typeof zero !== "object") this.#zeros[index] = zero;
    return zero;
  }

  #omittedCount(value: Value): number {
    let count = 0;
    for (let index = 0; index < this.#names.length; index += 1) {
      const name = this.#names[index] as keyof Value;
      if (this.#formats[index]?.omits?.(value[name]) === true) count += 1;
    }
    return count;
  }
}

const MAX_INT64 = 2n ** 63n - 1n;

/**
 * Writes non-negative integers as unsigned msgpack types, and negative integers as signed types.
 *
 * Deviation: HashiCorp's unreleased source code uses a version of the msgpack library that writes
 * values of 128 and above as signed types. This function matches HashiCorp's released versions
 * instead, and our tests compare its output with bytes recorded from them. All versions read both
 * encodings.
 */
function writeSigned(writer: MsgpackWriter, value: number | bigint): void {
  if (value > MAX_INT64) throw new RangeError(`${value} does not fit a signed 64-bit field`);
  if (value < 0) writer.writeSigned(value);
  else if (typeof value === "bigint") writer.writeUnsigned64(value);
  else writer.writeUnsigned(value);
}
