/**
 * Encodes and decodes messages: a type byte and a msgpack body.
 *
 * Decoding has two steps. The first accepts the same bytes as the reference. The second
 * (`message-validation.ts`) refuses what no correct member sends. So the result of `decodeMessage` is
 * well-formed, but its content may be wrong.
 *
 * Source: wire specification §9, §10.
 */
import { WireError } from "./errors.ts";
import {
  MessageType,
  type AckMessage,
  type AliveMessage,
  type DatagramMessage,
  type DeadMessage,
  type IndirectPingMessage,
  type NackMessage,
  type PingMessage,
  type SuspectMessage,
} from "./message.ts";
import { checkMessage } from "./message-validation.ts";
import { MsgpackReader } from "./msgpack-reader.ts";
import { MsgpackWriter } from "./msgpack-writer.ts";
import { flag, record, text, unsigned, type Format } from "./record-format.ts";
import { defaultWireLimits, type WireLimits } from "./wire-limits.ts";

export const uint16: Format<number> = unsigned(0xffff);
export const uint32: Format<number> = unsigned(0xffff_ffff);

/** An empty byte string is written as nil, as in the reference. */
export const rawBytes: Format<Uint8Array> = {
  write: (writer, value) => writer.writeRaw(value.length === 0 ? undefined : value),
  read: (reader) => reader.readRawCopy(),
};

let recentVersions: Uint8Array = new Uint8Array(0);

/** Nearly all members of a cluster have the same versions, so these bytes are shared. */
export const versions: Format<Uint8Array> = {
  write: (target, value) => rawBytes.write(target, value),
  read: (reader) => (recentVersions = reader.readRawCopy(recentVersions)),
};

/** A field that is left out if it is empty. */
function ifPresent<Value>(
  format: Format<Value>,
  isEmpty: (value: Value) => boolean,
): Format<Value | undefined> {
  return {
    omits: (value) => value === undefined || isEmpty(value),
    write: (writer, value) => format.write(writer, value as Value),
    read(reader) {
      const value = format.read(reader);
      return isEmpty(value) ? undefined : value;
    },
  };
}

/** Where to send the answer. */
const source = {
  sourceAddress: ["SourceAddr", ifPresent(rawBytes, (address) => address.length === 0)],
  sourcePort: ["SourcePort", ifPresent(uint16, (port) => port === 0)],
  sourceNode: ["SourceNode", ifPresent(text, (name) => name === "")],
} as const;

export const ping: Format<PingMessage> = record({
  kind: "ping",
  sequenceNumber: ["SeqNo", uint32],
  node: ["Node", text],
  ...source,
});

const indirectPing = record<IndirectPingMessage>({
  kind: "indirect-ping",
  sequenceNumber: ["SeqNo", uint32],
  target: ["Target", rawBytes],
  port: ["Port", uint16],
  node: ["Node", text],
  wantsNack: ["Nack", flag],
  ...source,
});

export const ack: Format<AckMessage> = record({
  kind: "ack",
  sequenceNumber: ["SeqNo", uint32],
  payload: ["Payload", rawBytes],
});

const claim = {
  incarnation: ["Incarnation", uint32],
  node: ["Node", text],
  from: ["From", text],
} as const;

const dead = record<DeadMessage>({
  kind: "dead",
  ...claim,
  minSuspicionMs: ["MinSuspicionMs", ifPresent(uint32, (ms) => ms === 0)],
});

const alive = record<AliveMessage>({
  kind: "alive",
  incarnation: ["Incarnation", uint32],
  node: ["Node", text],
  address: ["Addr", rawBytes],
  port: ["Port", uint16],
  meta: ["Meta", rawBytes],
  versions: ["Vsn", versions],
});

/** The type byte and body of each message. The fields are as the reference declares them. */
const FORMATS: {
  readonly [Kind in DatagramMessage["kind"]]: readonly [
    type: number,
    Format<Extract<DatagramMessage, { kind: Kind }>>,
  ];
} = {
  ping: [MessageType.ping, ping],
  "indirect-ping": [MessageType.indirectPing, indirectPing],
  ack: [MessageType.ack, ack],
  nack: [
    MessageType.nack,
    record<NackMessage>({ kind: "nack", sequenceNumber: ["SeqNo", uint32] }),
  ],
  suspect: [MessageType.suspect, record<SuspectMessage>({ kind: "suspect", ...claim })],
  dead: [MessageType.dead, dead],
  alive: [MessageType.alive, alive],
  user: [
    MessageType.user,
    {
      write: (writer, { payload }) => writer.writeBytes(payload),
      read: (reader) => ({ kind: "user", payload: reader.rest }),
    },
  ],
};

const BY_TYPE = new Map<number, Format<DatagramMessage>>(
  Object.values(FORMATS) as unknown as [number, Format<DatagramMessage>][],
);

const writer = new MsgpackWriter();

/**
 * Encodes a message for a datagram: type byte and body. On streams, ping and ack have the same form.
 *
 * @returns bytes that never change.
 * @throws {RangeError} for a number its field cannot hold.
 *
 * @example
 * encodeMessage({ kind: "nack", sequenceNumber: 5 }).length; // => 9
 */
export function encodeMessage(message: DatagramMessage): Uint8Array {
  const [type, format] = FORMATS[message.kind] as readonly [number, Format<DatagramMessage>];
  // An earlier call may have thrown before its end.
  writer.reset();
  writer.writeByte(type);
  format.write(writer, message);
  return writer.finish();
}

/**
 * Decodes a message of a datagram, without any envelopes.
 *
 * @param bytes - type byte and body; bytes after the body are ignored. A user message's payload
 *   is a view into them, everything else is copied out.
 * @throws {WireError} for anything but a well-formed message.
 */
export function decodeMessage(
  bytes: Uint8Array,
  limits: WireLimits = defaultWireLimits,
): DatagramMessage {
  const message = decodeBody(bytes);
  checkMessage(message, limits);
  return message;
}

/** The first step of `decodeMessage`: decodes as the reference does. */
export function decodeBody(bytes: Uint8Array): DatagramMessage {
  const type = bytes[0];
  if (type === undefined) throw new WireError("empty", "missing message type byte");
  const format = BY_TYPE.get(type);
  if (format === undefined) {
    throw new WireError("unknown-type", `msg type (${type}) not supported`);
  }
  return format.read(new MsgpackReader(bytes, 1));
}
