/**
 * Tests the network between this member and others, in one direction and with one size of packet.
 *
 * A gossiped query finds its way around a broken path, so it cannot show one. A probe is a ping query
 * that goes to each member directly, once, and that nobody passes on. It uses only messages that the
 * reference knows.
 *
 * Source: Serf specification §3.5 (no broadcast), §10.4 (relays).
 */
import type { Recipient } from "@x/swim";
import { encodeName } from "@x/swim/wire/internal";
import type { SerfContext } from "../serf-context.ts";
import {
  type QueryMessage,
  QueryResponseFlag,
  type QueryResponseMessage,
} from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** What to test. Each member that passes gives an ack. */
export interface PathProbe {
  /**
   * - `outward`: the query goes out in a datagram, and a small one brings the ack.
   * - `inward`: over TCP, the member is asked to relay an ack to this one. It sends a datagram. If
   *   that would be too long for its settings, one of our members opens a TCP connection instead.
   * - `stream`: the query goes out over TCP, as long as the request of `inward` would be.
   * - `handshake`: an exchange of state without content, over TCP. If it fails, a response with the
   *   reason comes before the ack.
   */
  readonly path: "outward" | "inward" | "stream" | "handshake";
  /** In any status, or missing. Unknown names are skipped. */
  readonly names: readonly string[];
  /** The size of the datagram that is tested, with label and encryption. Absent = small. */
  readonly packetBytes?: number;
}

/**
 * A message that is sent alone needs this much less than the same message among others: two bytes
 * for the compound message, and two for its own length.
 */
const COMPOUND_BYTES = 4;

/**
 * @param query - has its flags for an ack and against broadcast.
 * @param answered - receives the results of handshakes. All other acks come from the network.
 */
export function sendProbe(
  context: SerfContext,
  { path, names, packetBytes }: PathProbe,
  query: QueryMessage,
  answered: (answer: QueryResponseMessage) => void,
  nowMs: number,
): void {
  const { missing, options, queues, registry, swim } = context;
  const overheadBytes = options.swim.datagramBytes - queues.payloadBytesLimit - COMPOUND_BYTES;
  const random = (): number => context.random();
  const padded = (message: QueryMessage | QueryResponseMessage): Uint8Array =>
    encodePadded(message, (packetBytes ?? 0) - overheadBytes, random);
  const { lamportTime, id } = query;
  const ackOf = (from: string): QueryResponseMessage => {
    const flags = QueryResponseFlag.ack;
    return { kind: "query-response", lamportTime, id, from, flags, payload: undefined };
  };
  const { addressBytes: address, endpoint } = swim.localMember;
  const back = { address, port: endpoint.port, zone: "", node: context.name };
  for (const name of names) {
    const place = registry.find(name)?.swimMember?.endpoint ?? missing.endpointOf(name);
    if (place === undefined) continue;
    const recipient: Recipient = { name, endpoint: place };
    if (path === "outward") swim.sendBestEffort(recipient, padded(query), nowMs);
    else if (path === "inward" || path === "stream") {
      const relay = encodeSerfMessage({ kind: "relay", ...back, inner: padded(ackOf(name)) });
      const request = path === "inward" ? relay : encodePadded(query, relay.length, random);
      // A failure shows as a missing ack.
      swim.sendReliable(recipient, request, nowMs, () => {});
    } else {
      swim.sendState(recipient, new Uint8Array(0), nowMs, ({ failure }) => {
        if (failure !== undefined) {
          const payload = encodeName(`${failure.code}: ${failure.message}`);
          answered({ ...ackOf(name), flags: 0, payload });
        }
        answered(ackOf(name));
      });
    }
  }
}

/** Encodes a message with a payload that fills it up. That is random, since packets are compressed. */
function encodePadded(
  message: QueryMessage | QueryResponseMessage,
  wantedBytes: number,
  random: () => number,
): Uint8Array {
  const plain = encodeSerfMessage(message);
  if (wantedBytes <= plain.length) return plain;
  const padding = Uint8Array.from({ length: wantedBytes }, () => random() * 256);
  const excessBytes = encodeSerfMessage({ ...message, payload: padding }).length - wantedBytes;
  return encodeSerfMessage({ ...message, payload: padding.subarray(excessBytes) });
}
