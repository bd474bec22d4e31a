/**
 * Reads and writes the values of the RPC port.
 *
 * A written record is a map with its field names in ascending order. A received one may have any
 * order and unknown or missing fields, or be a list in the order of declaration. Nil means the zero
 * value of each type. Unlike the messages between members, these use the newer types of MessagePack:
 * `str` with a length of one byte, and `bin`.
 *
 * Source: RPC specification §2.
 */
import {
  encodeName,
  MsgpackFields,
  MsgpackReader,
  MsgpackWriter,
  nameByteLength,
} from "@x/swim/wire";
import { joinFrames } from "./frame-codec.ts";

/** Reads and writes one kind of value. */
export interface Codec<T> {
  /** Returns the zero value for nil. @throws {WireError} if the value has another type. */
  read(reader: MsgpackReader): T;
  write(value: T, writer: MsgpackWriter): void;
}

const NIL = Uint8Array.of(0xc0);
/** Up to this size the writer needs no new memory. It would copy longer values twice. */
const APPENDED_BYTES_LIMIT = 1_024;
const sharedWriter = new MsgpackWriter();

/** @throws {WireError} if the bytes are not a valid value. */
export function decodeValue<T>(codec: Codec<T>, bytes: Uint8Array): T {
  return codec.read(new MsgpackReader(bytes));
}

/** The value of a missing field; a new object each time. */
export function zeroValue<T>(codec: Codec<T>): T {
  return decodeValue(codec, NIL);
}

/** @param next - an encoded value to append. */
export function encodeValue<T>(
  codec: Pick<Codec<T>, "write">,
  value: T,
  next?: Uint8Array,
): Uint8Array {
  // After an error, a part of the last value may be left.
  sharedWriter.reset();
  codec.write(value, sharedWriter);
  if (next === undefined) return sharedWriter.finish();
  if (next.length > APPENDED_BYTES_LIMIT) return joinFrames([sharedWriter.finish(), next]);
  sharedWriter.writeBytes(next);
  return sharedWriter.finish();
}

export function integer(minimum: number, maximum: number): Codec<number> {
  return {
    read: (reader) => reader.readSigned(minimum, maximum),
    write: (value, writer) => (value < 0 ? writer.writeSigned(value) : writer.writeUnsigned(value)),
  };
}

export const uint64: Codec<bigint> = {
  read: (reader) => reader.readUnsigned64(),
  write: (value, writer) => writer.writeUnsigned64(value),
};

export const int64: Codec<bigint> = {
  read: (reader) => reader.readSigned64(),
  write: (value, writer) =>
    value < 0n ? writer.writeSigned(value) : writer.writeUnsigned64(value),
};

export const boolean: Codec<boolean> = {
  read: (reader) => reader.readBoolean(),
  write: (value, writer) => writer.writeBoolean(value),
};

export const float64: Codec<number> = {
  read: (reader) => reader.readFloat64(),
  write: (value, writer) => writer.writeFloat64(value),
};

export const text: Codec<string> = {
  read: (reader) => reader.readString(),
  write(value, writer) {
    const length = nameByteLength(value);
    if (length < 32 || length > 0xff) return writer.writeString(value);
    writer.writeByte(0xd9);
    writer.writeByte(length);
    writer.writeBytes(encodeName(value));
  },
};

export const bytes: Codec<Uint8Array> = {
  read: (reader) => reader.readRawCopy(),
  write(value, writer) {
    const { length } = value;
    const sizeBytes = length < 0x100 ? 1 : length < 0x1_0000 ? 2 : 4;
    writer.writeByte({ 1: 0xc4, 2: 0xc5, 4: 0xc6 }[sizeBytes]);
    for (let index = sizeBytes - 1; index >= 0; index -= 1)
      writer.writeByte(length >>> (8 * index));
    writer.writeBytes(value);
  },
};

/** A value that may be nil, which differs from an empty one. */
export function nullable<T>(codec: Codec<T>): Codec<T | null> {
  return {
    read: (reader) => (reader.takeNil() ? null : codec.read(reader)),
    write: (value, writer) => (value === null ? writer.writeNil() : codec.write(value, writer)),
  };
}

export function list<T>(item: Codec<T>): Codec<readonly T[]> {
  return {
    read(reader) {
      const items: T[] = [];
      for (let left = reader.readArrayHeader(); left > 0; left -= 1) items.push(item.read(reader));
      return items;
    },
    write(items, writer) {
      writer.writeArrayHeader(items.length);
      for (const each of items) item.write(each, writer);
    },
  };
}

/** A map with texts as keys. They are written in order, so that equal maps have equal bytes. */
export function textMap<T>(item: Codec<T>): Codec<Readonly<Record<string, T>>> {
  return {
    read(reader) {
      const entries: [string, T][] = [];
      for (let left = reader.readMapHeader(); left > 0; left -= 1) {
        entries.push([reader.readString(), item.read(reader)]);
      }
      // `fromEntries` also handles a key named `__proto__` correctly.
      return Object.fromEntries(entries);
    },
    write(map, writer) {
      const keys = Object.keys(map).sort();
      writer.writeMapHeader(keys.length);
      for (const key of keys) {
        text.write(key, writer);
        item.write(map[key] as T, writer);
      }
    },
  };
}

/** A record. The fields are in the order of declaration, which a record in the form of a list uses. */
export function record<T extends object>(
  fields: Readonly<Record<string, Codec<unknown>>>,
): Codec<T> {
  const names = Object.keys(fields);
  const layout = new MsgpackFields(names);
  const codecs = Object.values(fields);
  return {
    read(reader) {
      const value: Record<string, unknown> = {};
      reader.readRecord(layout, (index) => {
        value[names[index] ?? ""] = codecs[index]?.read(reader);
      });
      for (let index = 0; index < names.length; index += 1) {
        const name = names[index] ?? "";
        if (value[name] === undefined) value[name] = codecs[index]?.read(new MsgpackReader(NIL));
      }
      // The object has exactly the fields of T, since both come from the same description.
      return value as T;
    },
    write(value, writer) {
      const { keys, indexes } = layout.sorted;
      writer.writeMapHeader(keys.length);
      for (let position = 0; position < keys.length; position += 1) {
        const index = indexes[position] ?? 0;
        writer.writeBytes(keys[position] ?? NIL);
        codecs[index]?.write((value as Record<string, unknown>)[names[index] ?? ""], writer);
      }
    },
  };
}
