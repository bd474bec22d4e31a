/**
 * Describes the records of all messages, between members and on the RPC port, so that one description
 * serves for writing and reading. Start at `record`.
 *
 * On the wire nil and empty are different, and a message that is encoded again must keep the
 * difference. So an `optional` value that is nil becomes `undefined`.
 *
 * Source: wire specification §9.
 */
import { WireError } from "./errors.ts";
import { MsgpackFields, NIL } from "./msgpack-dialect.ts";
import { MsgpackReader } from "./msgpack-reader.ts";
import type { MsgpackWriter } from "./msgpack-writer.ts";

/** How one kind of value is written and read. `read` throws only `WireError`. @internal */
export interface Format<Value> {
  write(writer: MsgpackWriter, value: Value): void;
  read(reader: MsgpackReader): Value;
  /** Whether a field with this value is left out of its record. Default: never. */
  omits?(value: Value): boolean;
}

const ONLY_NIL = Uint8Array.of(NIL);

/**
 * What nil means in this format, and so the value of a missing field. Objects are new each time.
 *
 * @internal
 */
export function zeroValue<Value>(format: Format<Value>): Value {
  return format.read(new MsgpackReader(ONLY_NIL));
}

/** Text without loss (`decodeName`). @internal */
export const text: Format<string> = {
  write: (writer, value) => writer.writeString(value),
  read: (reader) => reader.readString(),
};

/** A copy, so that a few kept bytes do not keep the whole packet in memory. @internal */
export const bytes: Format<Uint8Array> = {
  write: (writer, value) => writer.writeRaw(value),
  read: (reader) => reader.readRawCopy(),
};

/** @internal */
export const flag: Format<boolean> = {
  write: (writer, value) => writer.writeBoolean(value),
  read: (reader) => reader.readBoolean(),
};

/** Eight bytes each. @internal */
export const float: Format<number> = {
  write: (writer, value) => writer.writeFloat64(value),
  read: (reader) => reader.readFloat64(),
};

/** A Lamport time. @internal */
export const unsigned64: Format<bigint> = {
  write: (writer, value) => writer.writeUnsigned64(value),
  read: (reader) => reader.readUnsigned64(),
};

/** @internal */
export const signed64: Format<bigint> = {
  write: writeSigned,
  read: (reader) => reader.readSigned64(),
};

/** A whole number from 0 to `greatest`. @internal */
export function unsigned(greatest: number): Format<number> {
  return {
    write(writer, value) {
      if (value > greatest) {
        throw new RangeError(`expected a number of at most ${greatest}, got ${value}`);
      }
      writer.writeUnsigned(value);
    },
    read: (reader) => reader.readUnsigned(greatest),
  };
}

/** A whole number in a field that is signed in the reference. @internal */
export function signed(least: number, greatest: number): Format<number> {
  return { write: writeSigned, read: (reader) => reader.readSigned(least, greatest) };
}

/** @internal */
export function optional<Value>(format: Format<Value>): Format<Value | undefined> {
  return {
    write: (writer, value) =>
      value === undefined ? writer.writeNil() : format.write(writer, value),
    read: (reader) => (reader.takeNil() ? undefined : format.read(reader)),
  };
}

/** @param limit - the most items that are read; `items` is their name in an error. @internal */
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

/** Entries of a map, perhaps decoded only while they are read. @internal */
export interface Entries<Value> extends Iterable<readonly [key: string, value: Value]> {
  readonly size: number;
}

/** A map from texts. @param limit - the most entries that are read, `entries` their name. @internal */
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

/** @throws {WireError} `too-many` above the limit. It is checked before anything is read. @internal */
export function checkedCount(count: number, limit: number, items: string): number {
  if (count > limit)
    throw new WireError("too-many", `${count} ${items} exceed the limit of ${limit}`);
  return count;
}

/** For each property its field name on the wire, and its format; as the reference declares them. */
type Fields<Value> = {
  readonly [Name in Exclude<keyof Value, "kind">]-?: readonly [string, Format<Value[Name]>];
};

/**
 * The format of a record. It is written as a map with sorted keys. A received one may have any order,
 * unknown and missing fields, or be a list in the order of the description.
 *
 * @internal
 * @param description - the fields, and the `kind` of the value if it has one; that is not on the wire.
 *
 * @example
 * const nack = record<NackMessage>({ kind: "nack", sequenceNumber: ["SeqNo", unsigned(0xffff_ffff)] });
 */
export function record<Value extends object>(
  description: NoInfer<Fields<Value> & Pick<Value, "kind" & keyof Value>>,
): Format<Value> {
  const { kind, ...fields } = description as { readonly kind?: string };
  const start = kind === undefined ? () => ({}) : () => ({ kind });
  // The fields complete the value.
  return new RecordFormat(start as () => Value, fields as Fields<Value>);
}

const MISSING = Symbol("missing");

/** What `record` returns. @internal */
export class RecordFormat<Value extends object> implements Format<Value> {
  readonly #start: () => Value;
  readonly #fields: MsgpackFields;
  readonly #names: readonly string[];
  readonly #formats: readonly Format<unknown>[];
  readonly #hasOmissions: boolean;

  /** @param start - creates the value to fill. Its properties are the defaults of missing fields. */
  constructor(start: () => Value, fields: Fields<Value>) {
    const parts = Object.entries<readonly [string, Format<unknown>]>(fields);
    this.#start = start;
    this.#fields = new MsgpackFields(parts.map(([, [field]]) => field));
    this.#names = parts.map(([name]) => name);
    this.#formats = parts.map(([, [, format]]) => format);
    this.#hasOmissions = this.#formats.some((format) => "omits" in format);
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
    const items = Array<unknown>(formats.length).fill(MISSING);
    reader.readRecord(this.#fields, (index) => {
      items[index] = formats[index]?.read(reader);
    });
    // Filled afterwards, so that all values have their properties in one order, whatever was sent.
    const value = this.#start() as Record<string, unknown>;
    for (let index = 0; index < formats.length; index += 1) {
      const name = this.#names[index] as string;
      const format = formats[index] as Format<unknown>;
      if (items[index] !== MISSING) value[name] = items[index];
      else if (format.omits === undefined && !(name in value)) value[name] = zeroValue(format);
    }
    return value as Value;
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
 * Writes numbers from 0 in an unsigned form, negative ones in a signed form.
 *
 * Deviation: released versions of the reference write them this way, and our tests reproduce their
 * recorded bytes. The unreleased sources of the reference use another codec version, which writes
 * numbers from 128 in a signed form. Every version reads both.
 */
function writeSigned(writer: MsgpackWriter, value: number | bigint): void {
  if (value > MAX_INT64) throw new RangeError(`${value} does not fit a signed 64-bit field`);
  if (value < 0) writer.writeSigned(value);
  else if (typeof value === "bigint") writer.writeUnsigned64(value);
  else writer.writeUnsigned(value);
}
