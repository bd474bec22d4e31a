/**
 * Creates and decodes packets with pings, without running the protocol.
 *
 * Source: wire specification §14.
 */
import { Keyring } from "@x/swim";
import { fillRandom, nodeAead } from "@x/swim/node";
import {
  defaultWireLimits,
  encodeMessage,
  openPacket,
  sealPacket,
  type DatagramMessage,
  type PacketSettings,
} from "@x/swim/wire";

/** Without label and key. */
export const plainSettings: PacketSettings = {
  label: new Uint8Array(0),
  skipInboundLabelCheck: false,
  verifyIncoming: true,
  verifyOutgoing: true,
  protocolVersion: 2,
  aead: nodeAead,
  fillRandom,
  limits: defaultWireLimits,
};

/** The settings of an agent with these flags: encrypted if they contain a key. */
export function settingsFor(flags: readonly string[]): PacketSettings {
  const keyText = flags.find((flag) => flag.startsWith("-encrypt="))?.slice("-encrypt=".length);
  if (keyText === undefined) return plainSettings;
  const key = new Uint8Array(Buffer.from(keyText, "base64"));
  return { ...plainSettings, keyring: Keyring.create([], key) };
}

/** The versions of the reference's release: memberlist 1 to 5, Serf 2 to 5. */
export const versions: Uint8Array = Uint8Array.of(1, 5, 2, 2, 5, 4);

/** The name in all pings. */
const PINGER = "pinger";

/** Announces the sender of the pings as a member. Our agent limits its answers to everybody else. */
export function pingerAlivePacket(port: number, settings: PacketSettings): Uint8Array {
  const self = { address: Uint8Array.of(127, 0, 0, 1), port, meta: new Uint8Array(0), versions };
  const alive = encodeMessage({ kind: "alive", incarnation: 1, node: PINGER, ...self });
  return sealPacket([alive], settings, { compress: false, checksum: false });
}

/** @param node - the name of the pinged member. */
export function pingPacket(
  node: string,
  sequenceNumber: number,
  settings: PacketSettings,
): Uint8Array {
  const ping = encodeMessage({ kind: "ping", sequenceNumber, node, sourceNode: PINGER });
  return sealPacket([ping], settings, { compress: false, checksum: false });
}

/** All messages in a datagram. Unknown ones are ignored. */
export function messagesIn(datagram: Uint8Array): DatagramMessage[] {
  const messages: DatagramMessage[] = [];
  openPacket(datagram, plainSettings, {
    handleMessage: (message) => messages.push(message),
    handleRejected: () => undefined,
  });
  return messages;
}
