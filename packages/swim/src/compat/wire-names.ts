/** Deprecated exports of `@x/swim/wire`, kept for backward compatibility. */
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackFields,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  encodeKey,
} from "../support/codec/msgpack-dialect.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackReader,
} from "../support/codec/msgpack-reader.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackScanner,
} from "../support/codec/msgpack-scanner.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackWriter,
} from "../support/codec/msgpack-writer.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  RecordFormat,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  bytes,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  flag,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  float,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  signed64,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  text,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  unsigned64,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  checkedCount,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  list,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  mapOf,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  optional,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  record,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  signed,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  unsigned,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  zeroValue,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  type Entries,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  type Format,
} from "../support/codec/record-format.ts";
export {
  /** @deprecated Use `StreamReader`. */
  StreamBuffer,
} from "../support/codec/stream-buffer.ts";
export {
  /** @deprecated Inline the value: the overhead is 2 bytes, and the limit is 255 parts. */
  compoundPartOverheadBytes,
  /** @deprecated Inline the value: the overhead is 2 bytes, and the limit is 255 parts. */
  maxCompoundParts,
} from "../wire/compound.ts";
export {
  /**
   * @deprecated Use a member's `endpoint` and `addressBytes`, or `SocketAddress` from `node:net`.
   */
  addressBytes,
  /**
   * @deprecated Use a member's `endpoint` and `addressBytes`, or `SocketAddress` from `node:net`.
   */
  addressText,
  /**
   * @deprecated Use a member's `endpoint` and `addressBytes`, or `SocketAddress` from `node:net`.
   */
  canonicalAddress,
  /**
   * @deprecated Use a member's `endpoint` and `addressBytes`, or `SocketAddress` from `node:net`.
   */
  isMemberAddress,
  /**
   * @deprecated Use a member's `endpoint` and `addressBytes`, or `SocketAddress` from `node:net`.
   */
  sameAddress,
} from "../support/ip.ts";
export {
  /** @deprecated Use `TextDecoder` and `TextEncoder`, or `payloadText` from `@x/swim`. */
  decodeName,
  /** @deprecated Use `TextDecoder` and `TextEncoder`, or `payloadText` from `@x/swim`. */
  encodeName,
  /** @deprecated Use `TextDecoder` and `TextEncoder`, or `payloadText` from `@x/swim`. */
  nameByteLength,
} from "../support/utf8.ts";
