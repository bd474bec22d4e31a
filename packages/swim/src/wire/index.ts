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
 * `encryption.ts`, `label.ts`.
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

export * from "../compat/wire-names.ts";
