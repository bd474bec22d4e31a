/**
 * Turns values into payloads and back, as standard MessagePack. A value arrives as it was sent, or is
 * refused by name.
 *
 * Objects are told apart by their tag, not by `instanceof`, which fails for those of another realm.
 */
import {
  decode,
  decodeTimestampExtension,
  encode,
  encodeTimestampExtension,
  EXT_TIMESTAMP,
  ExtensionCodec,
} from "@msgpack/msgpack";
import { MsgpackScanner } from "@x/swim/wire/internal";

/**
 * Validates a received value, like zod's `schema.parse`.
 * @throws if it has another type.
 */
export type Parse<Value> = (value: unknown) => Value;

/** The scanner reads no deeper. */
const DEPTH_LIMIT = 31;

/** What to send in place of a value that would arrive as something else. */
const UNSUPPORTED_TYPE_HINTS: Readonly<Record<string, string>> = {
  BigInt: "convert it to a number or a string",
  Map: "a payload cannot contain a Map or a Set, so convert it to an object or an array",
  Set: "a payload cannot contain a Map or a Set, so convert it to an object or an array",
  ArrayBuffer: "wrap it in a Uint8Array",
  DataView: "convert it to a Uint8Array",
  Error: "convert it to a string",
  URL: "convert it to a string",
  RegExp: "convert it to a string",
  Promise: "await it first",
};

const extensionCodec = new ExtensionCodec();
extensionCodec.register({
  type: EXT_TIMESTAMP,
  encode: (value) =>
    tagOf(value) === "Date" ? encodeTimestampExtension(new Date(Number(value))) : null,
  decode: decodeTimestampExtension,
});

/** Fields that are `undefined` are left out. @throws {TypeError} naming a part that is not plain data. */
export function encodeValue(value: unknown): Uint8Array {
  assertSerialisable(value, []);
  return encode(value, { extensionCodec, ignoreUndefined: true });
}

/**
 * An integer that a number cannot hold, as Go and Python may send, becomes a `bigint`.
 *
 * @throws if the payload is not exactly one value, or `parse` refuses it.
 */
export function decodeValue<Value>(payload: Uint8Array, parse: Parse<Value> | undefined): Value {
  // The library reserves memory for an array as soon as it reads its length. So look first whether
  // all items are there.
  const scanner = new MsgpackScanner();
  if (scanner.scan(payload, 0, payload.length) !== payload.length || !scanner.isComplete) {
    throw new RangeError("not a single MessagePack value");
  }
  const value = narrowBigInts(
    decode(payload, { extensionCodec, useBigInt64: true, mapKeyConverter }),
  );
  return parse === undefined ? (value as Value) : parse(value);
}

/** @param path - the keys that lead to the value. It is changed during the call. */
function assertSerialisable(value: unknown, path: (string | number)[]): void {
  if (path.length >= DEPTH_LIMIT) {
    throw new TypeError(
      `Too deep: ${formatPath(path)} is nested more than ${DEPTH_LIMIT} levels, or contains itself`,
    );
  }
  const type = typeof value;
  if (
    type === "string" ||
    type === "number" ||
    type === "boolean" ||
    value === undefined ||
    value === null
  )
    return;
  const tag = tagOf(value);
  if (tag === "Uint8Array") return;
  if (tag === "Date") {
    if (Number.isNaN(Number(value)))
      throw new TypeError(`${formatPath(path)} is an invalid Date: pass a valid Date`);
    return;
  }
  if (tag !== "Array" && tag !== "Object") {
    const shown =
      type === "bigint"
        ? `the bigint ${value as bigint}`
        : `${/^[AEIO]/.test(tag) ? "an" : "a"} ${tag}`;
    const remedy =
      UNSUPPORTED_TYPE_HINTS[tag] ??
      (ArrayBuffer.isView(value) ? "convert it with Array.from" : "convert it to plain data");
    throw new TypeError(`${formatPath(path)} is ${shown}: ${remedy}`);
  }
  for (const [key, item] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    path.push(key);
    if (key === "__proto__")
      throw new TypeError(`${formatPath(path)} cannot be decoded by the receiver: rename the key`);
    assertSerialisable(item, path);
    path.pop();
  }
}

function formatPath(path: readonly (string | number)[]): string {
  return `value${path.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`)).join("")}`;
}

/** The library makes a `bigint` of every integer of 64 bits. Those that a number holds exactly become one. */
function narrowBigInts(value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (Array.isArray(value) || tagOf(value) === "Object") {
    const items = value as Record<string, unknown>;
    for (const key of Object.keys(items)) items[key] = narrowBigInts(items[key]);
  }
  return value;
}

function mapKeyConverter(key: unknown): string {
  if (typeof key === "string" || typeof key === "number" || typeof key === "bigint")
    return String(key);
  throw new TypeError("map keys must be strings or numbers");
}

function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}
