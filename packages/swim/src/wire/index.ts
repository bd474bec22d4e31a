/**
 * The wire format of the reference: encodes and decodes messages, datagrams and streams.
 *
 * - It reads everything that the reference writes, and the reference reads everything that it writes.
 * - Decoding throws only `WireError`, for any bytes.
 * - Everything that hostile bytes could make large or slow has a named limit (`WireLimits`).
 *
 * Reading order: `message.ts` (the messages), `message-codec.ts` (their bytes), `packet.ts` (datagrams),
 * `stream-frame.ts` (streams); then the parts of these:
 * `record-format.ts` and `msgpack-dialect.ts`, `compound.ts`, `compression.ts` and `lzw.ts`,
 * `sealing.ts`, `label.ts`.
 *
 * @packageDocumentation
 */
export type { Aead } from "./aead.ts";
export type { Crc32 } from "./crc32.ts";
export { WireError, type WireErrorCode } from "./errors.ts";
export {
  MessageType,
  WireState,
  type AckMessage,
  type AliveMessage,
  type DatagramMessage,
  type DeadMessage,
  type ErrorMessage,
  type IndirectPingMessage,
  type NackMessage,
  type PingMessage,
  type PushPullMessage,
  type EncodedNodes,
  type PushPullNode,
  type SourceFields,
  type StreamMessage,
  type SuspectMessage,
  type UserMessage,
} from "./message.ts";
export { decodeMessage, encodeMessage } from "./message-codec.ts";
export {
  openPacket,
  packetOverheadBytes,
  sealPacket,
  type PacketSettings,
  type PacketSink,
  type SealPacketOptions,
} from "./packet.ts";
export type { StreamRole } from "./stream-body.ts";
export {
  encodeStream,
  errorReply,
  StreamReader,
  type EncodeStreamOptions,
} from "./stream-frame.ts";
export { defaultWireLimits, type WireLimits } from "./wire-limits.ts";

// These were released here, so they stay. Our own packages use the internal entries.
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackFields,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  encodeKey,
} from "./msgpack-dialect.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackReader,
} from "./msgpack-reader.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackScanner,
} from "./msgpack-scanner.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  MsgpackWriter,
} from "./msgpack-writer.ts";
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
} from "./record-format.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  StreamBuffer,
} from "./stream-buffer.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  compoundPartOverheadBytes,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  maxCompoundParts,
} from "./compound.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  addressBytes,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  addressText,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  canonicalAddress,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  isMemberAddress,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  sameAddress,
} from "./ip.ts";
export {
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  decodeName,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  encodeName,
  /** @deprecated Use `encodeMessage` and `decodeMessage`, or `@msgpack/msgpack`. */
  nameByteLength,
} from "./utf8.ts";
