/** Turns values into payloads and back, as standard MessagePack. */
import { decode, encode, ExtensionCodec } from "@msgpack/msgpack";
import { MsgpackScanner } from "@x/swim/wire";

/** Checks a received value, as `schema.parse` of zod does. @throws if it has another type. */
export type Parse<Value> = (value: unknown) => Value;

/** The scanner reads no deeper. */
const DEPTH_LIMIT = 31;

/** Refuses objects that the library would send as `{}`, without a word. */
const extensionCodec = new ExtensionCodec();
extensionCodec.register({
  type: 0,
  encode(value) {
    if (value instanceof Error || value instanceof URL || value instanceof RegExp) {
      throw new TypeError("a payload cannot hold an Error, a URL or a RegExp: give its text");
    }
    if (!(value instanceof Map || value instanceof Set)) return null;
    throw new TypeError("a payload cannot hold a Map or a Set: give an object or an array");
  },
  decode() {
    throw new TypeError("extension type 0 is not known");
  },
});

/** Fields that are `undefined` are left out. @throws for a value that is not plain data. */
export function encodeValue(value: unknown): Uint8Array {
  return encode(value, { extensionCodec, ignoreUndefined: true, maxDepth: DEPTH_LIMIT });
}

/** @throws if the payload is not exactly one value, or `parse` refuses it. */
export function decodeValue<Value>(payload: Uint8Array, parse: Parse<Value> | undefined): Value {
  // The library reserves memory for an array as soon as it reads its length. So look first whether
  // all items are there.
  const scanner = new MsgpackScanner();
  if (scanner.scan(payload, 0, payload.length) !== payload.length || !scanner.isComplete) {
    throw new RangeError("it is not one value of MessagePack");
  }
  const value = decode(payload, { extensionCodec });
  return parse === undefined ? (value as Value) : parse(value);
}
