/**
 * Decides which mDNS packets are decoded.
 *
 * The header of a packet contains the number of its records, and the decoder does not check it. A
 * packet of two hundred bytes that claimed 65,535 records kept a processor busy for a tenth of a
 * second. So the number is compared with the packet's length first.
 *
 * Source: RFC 1035 §4.1; RFC 6762 §17.
 */
import { createSocket, type RemoteInfo, type Socket } from "node:dgram";

/** Longest accepted packet, in bytes. Source: RFC 6762 §17, without the headers. */
export const MDNS_PACKET_BYTES_LIMIT = 9_000;

const HEADER_BYTES = 12;
/** An empty name, a type and a class. */
const MIN_QUESTION_BYTES = 5;
/** An empty name, a type, a class, a time to live, and the length of empty data. */
const MIN_RECORD_BYTES = 11;

/** Whether a packet is long enough for the number of its records, and not too long. */
export function isPlausiblePacket(bytes: Uint8Array): boolean {
  if (bytes.length < HEADER_BYTES || bytes.length > MDNS_PACKET_BYTES_LIMIT) return false;
  const header = new DataView(bytes.buffer, bytes.byteOffset);
  const recordCount = header.getUint16(6) + header.getUint16(8) + header.getUint16(10);
  const leastBytes = header.getUint16(4) * MIN_QUESTION_BYTES + recordCount * MIN_RECORD_BYTES;
  return HEADER_BYTES + leastBytes <= bytes.length;
}

/** A socket for mDNS that drops implausible packets, and those from port 0: it takes no answer. */
export function createFilteredSocket(type: "udp4" | "udp6"): Socket {
  // Without `ipv6Only` the IPv6 socket would also receive, and answer, every IPv4 question.
  const socket = createSocket({ type, reuseAddr: true, ipv6Only: type === "udp6" });
  const emit = socket.emit.bind(socket) as (name: string, ...details: unknown[]) => boolean;
  // Replaces `emit`, because the mDNS library adds its own listener to the socket.
  socket.emit = ((name: string, ...details: unknown[]): boolean => {
    if (name !== "message") return emit(name, ...details);
    const [bytes, source] = details as [Uint8Array, RemoteInfo];
    return source.port !== 0 && isPlausiblePacket(bytes) && emit(name, ...details);
  }) as typeof socket.emit;
  return socket;
}
