/**
 * Emulates thousands of members around one real agent. They share a UDP socket, which gossips to
 * the agent and acks its pings, and a TCP listener, which never responds. Both listen on all
 * addresses, so use a separate network namespace.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { encodeTags } from "../../../../packages/serf/src/wire/tag-codec.ts";
import {
  defaultWireLimits,
  encodeMessage,
  openPacket,
  type PacketSettings,
  sealPacket,
} from "../../../../packages/swim/src/wire/index.ts";
import { addressOf, nameOf, servicesOf } from "./cluster-shape.ts";

type Message = Parameters<typeof encodeMessage>[0];

/** The health of a live member's services, or a stage of the member's failure. */
export type Condition = "passing" | "critical" | "suspect" | "dead";

const SETTINGS: PacketSettings = {
  label: new Uint8Array(),
  skipInboundLabelCheck: false,
  verifyIncoming: true,
  verifyOutgoing: true,
  protocolVersion: 2,
  limits: defaultWireLimits,
  fillRandom: () => {},
};
const MESSAGES_PER_PACKET = 8;
const PACKET_INTERVAL_MS = 5;

export class EmulatedMembers {
  readonly #socket = createSocket({ type: "udp4", recvBufferSize: 4 << 20 });
  readonly #listener = createServer((socket) =>
    socket.on("error", () => socket.destroy()).resume(),
  );
  readonly #port: number;
  readonly #agentPort: number;
  readonly #members = new Map<string, { index: number; condition: Condition }>();
  #incarnation = 0;
  #sequenceNumber = 0;

  /** @param agentPort - the real agent's gossip port on 127.0.0.1. */
  constructor(port: number, agentPort: number) {
    this.#port = port;
    this.#agentPort = agentPort;
    this.#listener.listen(port, "0.0.0.0");
    this.#socket.bind(port).on("message", (bytes) =>
      openPacket(bytes, SETTINGS, {
        handleMessage: (message) => this.#receive(message),
        handleRejected: (error) => console.error(error),
      }),
    );
  }

  /** Gossips the new condition of some members at a fixed rate. */
  async announce(indexes: readonly number[], condition: Condition): Promise<void> {
    for (let start = 0; start < indexes.length; start += MESSAGES_PER_PACKET) {
      const batch = indexes.slice(start, start + MESSAGES_PER_PACKET);
      this.#send(batch.map((index) => this.#claim(index, condition)));
      await delay(PACKET_INTERVAL_MS);
    }
  }

  /** Pings the agent, and waits for its ack. Retransmits, in case the agent's socket is full. */
  async ping(): Promise<void> {
    const sequenceNumber = (this.#sequenceNumber += 1);
    const source = { sourceAddress: new Uint8Array(), sourcePort: 0, sourceNode: "" };
    const send = (): void => this.#send([{ kind: "ping", sequenceNumber, node: "", ...source }]);
    const timer = setInterval(send, 100);
    send();
    await once(this.#socket, `ack-${sequenceNumber}`);
    clearInterval(timer);
  }

  close(): void {
    this.#socket.close();
    this.#listener.close();
  }

  #receive(message: Message): void {
    if (message.kind === "ack") this.#socket.emit(`ack-${message.sequenceNumber}`);
    if (message.kind !== "ping" && message.kind !== "suspect") return;
    const member = this.#members.get(message.node);
    if (member?.condition !== "passing" && member?.condition !== "critical") return;
    this.#send([
      message.kind === "ping"
        ? { kind: "ack", sequenceNumber: message.sequenceNumber, payload: new Uint8Array() }
        : this.#claim(member.index, member.condition),
    ]);
  }

  #claim(index: number, condition: Condition): Message {
    const node = nameOf(index);
    const incarnation = (this.#incarnation += 1);
    this.#members.set(node, { index, condition });
    if (condition === "suspect" || condition === "dead") {
      return { kind: condition, node, incarnation, from: nameOf(0) };
    }
    const tags = servicesOf(index).map((name) => [`service.${name}`, `8000:${condition}`] as const);
    return {
      kind: "alive",
      incarnation,
      node,
      address: addressOf(index),
      port: this.#port,
      meta: encodeTags(Object.fromEntries(tags), 5),
      versions: Uint8Array.of(1, 5, 2, 2, 5, 5),
    };
  }

  #send(messages: readonly Message[]): void {
    const parts = messages.map((message) => encodeMessage(message));
    const packet = sealPacket(parts, SETTINGS, { compress: false, checksum: false });
    this.#socket.send(packet, this.#agentPort, "127.0.0.1");
  }
}
