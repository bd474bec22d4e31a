/** Unwraps a gossip message, enlarges a value in it, and then frames and compresses it again. */
import type { SeededRandom } from "@x/simulator";
import {
  encodeStream,
  MessageType,
  openPacket,
  sealPacket,
  StreamReader,
  WireError,
} from "@x/swim/wire";
import { compressEnvelope } from "../../../../packages/swim/src/wire/compression.ts";
import { packetSettings } from "../../../../packages/swim/test/harness/packet-settings.ts";
import { allowing } from "./fuzz-target.ts";
import { enlargeMsgpack, largeCount } from "./value-enlarger.ts";

const SETTINGS = packetSettings();
/** Just below the limits for a decompressed datagram, and for a part of a compound message. */
const DATAGRAM_BYTES = 1_000_000;
const PART_BYTES = 60_000;
/** Streams allow ten times as much, but such inputs would leave time for few cases. */
const STREAM_BYTES = 2_000_000;

export function enlargeDatagram(bytes: Uint8Array, random: SeededRandom): Uint8Array {
  const messages: Uint8Array[] = [];
  openPacket(bytes, SETTINGS, {
    handleMessage: (_, encoded) => void messages.push(encoded),
    handleRejected: () => void messages.push(bytes),
  });
  const message = messages.length === 0 ? bytes : random.pick(messages);
  const start = message[0] === MessageType.user ? 2 : 1;
  const maxBytes = random.pick([DATAGRAM_BYTES, PART_BYTES]);
  const part = enlargeMsgpack(message, { start, maxBytes }, random);
  const length = part.length > PART_BYTES ? 1 : Math.min(255, DATAGRAM_BYTES / part.length);
  const parts = Array.from({ length }, () => part);
  return compressEnvelope(sealPacket(parts, SETTINGS, { compress: false, checksum: false }));
}

export function enlargeStream(bytes: Uint8Array, random: SeededRandom): Uint8Array {
  const enlarge = (encoded: Uint8Array): Uint8Array =>
    enlargeMsgpack(encoded, { start: 1, maxBytes: STREAM_BYTES }, random);
  const reader = new StreamReader(SETTINGS, "acceptor");
  allowing([WireError], () => reader.push(bytes));
  let message = reader.message();
  if (message?.kind === "user") message = { ...message, payload: enlarge(message.payload) };
  else if (message?.kind !== "push-pull" || random.chance(0.1))
    return compressEnvelope(enlarge(bytes));
  else if (random.chance(0.9)) message = { ...message, userState: enlarge(message.userState) };
  else {
    const length = largeCount(8_192, random);
    const nodes = message.nodes
      .slice(0, 1)
      .flatMap((node) =>
        Array.from({ length }, (_, at) => ({ ...node, name: `${node.name}-${at}` })),
      );
    message = { ...message, nodes };
  }
  return encodeStream(message, SETTINGS, { role: "dialler", compress: true });
}
