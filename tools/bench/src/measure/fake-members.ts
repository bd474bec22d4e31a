/**
 * Simulates thousands of members by sending alive messages to one real agent. The fake members
 * share one UDP socket, which acks the agent's pings.
 */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { encodeTags } from "../../../../packages/serf/src/wire/tag-codec.ts";
import {
  defaultWireLimits,
  encodeMessage,
  openPacket,
  type PacketSettings,
} from "../../../../packages/swim/src/wire/index.ts";

const SETTINGS: PacketSettings = {
  label: new Uint8Array(),
  skipInboundLabelCheck: false,
  verifyIncoming: true,
  verifyOutgoing: true,
  protocolVersion: 2,
  limits: defaultWireLimits,
  fillRandom: () => {},
};

export class FakeMembers {
  readonly #socket: Socket;
  readonly #agentPort: number;
  #incarnation = 0;

  private constructor(socket: Socket, agentPort: number) {
    this.#socket = socket;
    this.#agentPort = agentPort;
    socket.on("message", (bytes) =>
      openPacket(bytes, SETTINGS, {
        handleMessage: (message) => {
          if (message.kind !== "ping") return;
          const { sequenceNumber } = message;
          this.#send(encodeMessage({ kind: "ack", sequenceNumber, payload: new Uint8Array() }));
        },
        handleRejected: (error) => console.error(error),
      }),
    );
  }

  /**
   * Opens the UDP socket that the fake members share.
   *
   * @param agentPort - the real agent's gossip port on 127.0.0.1.
   */
  static async open(agentPort: number): Promise<FakeMembers> {
    const socket = createSocket("udp4").bind(0, "127.0.0.1");
    await once(socket, "listening");
    return new FakeMembers(socket, agentPort);
  }

  /** Sends an alive message that adds a member or updates its tags. */
  announce(node: string, tags: Readonly<Record<string, string>>): void {
    this.#incarnation += 1;
    this.#send(
      encodeMessage({
        kind: "alive",
        incarnation: this.#incarnation,
        node,
        address: Uint8Array.of(127, 0, 0, 1),
        port: this.#socket.address().port,
        meta: encodeTags(tags, 5),
        versions: Uint8Array.of(1, 5, 2, 2, 5, 5),
      }),
    );
  }

  close(): void {
    this.#socket.close();
  }

  #send(bytes: Uint8Array): void {
    this.#socket.send(bytes, this.#agentPort, "127.0.0.1");
  }
}
