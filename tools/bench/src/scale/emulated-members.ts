/**
 * Emulates thousands of members around one real agent. They share a UDP socket, which gossips to
 * the agent and acks its pings, and a TCP listener, which never responds. Both listen on all
 * addresses, so use a separate network namespace.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { Tags } from "../../../../packages/serf/src/member.ts";
import {
  decodeSerfMessage,
  encodeSerfMessage,
} from "../../../../packages/serf/src/wire/message-codec.ts";
import { QueryFlag, QueryResponseFlag } from "../../../../packages/serf/src/wire/message.ts";
import { encodeTags } from "../../../../packages/serf/src/wire/tag-codec.ts";
import {
  DOCUMENT_QUERY,
  documentResponse,
  type HashedDocument,
  requestedHash,
} from "../../../../packages/services/src/announcement/document-query.ts";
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
const PAGE_BYTES = 60_000;

/** Returns the tags of a live member. */
type TagsOf = (index: number, condition: Condition) => Tags;

const portTags: TagsOf = (index, condition) =>
  Object.fromEntries(servicesOf(index).map((name) => [`service.${name}`, `8000:${condition}`]));

export class EmulatedMembers {
  /** The service documents that the members serve, and the name of each one's member, by hash. */
  readonly documents: Map<string, HashedDocument & { readonly member: string }> = new Map();
  /** What all members respond to unfiltered queries, by name. `undefined` only acks the query. */
  readonly responses: Map<string, Uint8Array | undefined> = new Map();
  readonly #answeredIds = new Set<number>();
  readonly #tagsOf: TagsOf;
  readonly #socket = createSocket({ type: "udp4", recvBufferSize: 4 << 20 });
  readonly #listener = createServer((socket) =>
    socket.on("error", () => socket.destroy()).resume(),
  );
  readonly #port: number;
  readonly #agentPort: number;
  readonly #members = new Map<string, { index: number; condition: Condition }>();
  #isClosed = false;
  #incarnation = 0;
  #sequenceNumber = 0;

  /** @param agentPort - the real agent's gossip port on 127.0.0.1. */
  constructor(port: number, agentPort: number, tagsOf: TagsOf = portTags) {
    this.#tagsOf = tagsOf;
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
    this.#isClosed = true;
    this.#socket.close();
    this.#listener.close();
  }

  #receive(message: Message): void {
    if (message.kind === "ack") this.#socket.emit(`ack-${message.sequenceNumber}`);
    if (message.kind === "user") this.#serveDocument(message.payload);
    if (message.kind === "user") void this.#answerQuery(message.payload);
    if (message.kind !== "ping" && message.kind !== "suspect") return;
    const member = this.#members.get(message.node);
    if (member?.condition !== "passing" && member?.condition !== "critical") return;
    this.#send([
      message.kind === "ping"
        ? { kind: "ack", sequenceNumber: message.sequenceNumber, payload: new Uint8Array() }
        : this.#claim(member.index, member.condition),
    ]);
  }

  #serveDocument(encoded: Uint8Array): void {
    if (this.documents.size === 0) return;
    const query = decodeSerfMessage(encoded);
    if (query.kind !== "query" || query.name !== DOCUMENT_QUERY || !query.payload) return;
    const document = this.documents.get(requestedHash(query.payload));
    if (document === undefined) return;
    const { lamportTime, id } = query;
    const payload = documentResponse(query.payload, document, PAGE_BYTES);
    const response = { lamportTime, id, from: document.member, flags: 0, payload };
    this.#send([
      { kind: "user", payload: encodeSerfMessage({ kind: "query-response", ...response }) },
    ]);
  }

  async #answerQuery(encoded: Uint8Array): Promise<void> {
    if (this.responses.size === 0) return;
    const query = decodeSerfMessage(encoded);
    if (query.kind !== "query" || !this.responses.has(query.name)) return;
    const { lamportTime, id, filters = [] } = query;
    if (filters.length > 0 || this.#answeredIds.has(id)) return;
    this.#answeredIds.add(id);
    const payload = this.responses.get(query.name);
    const kinds = [
      ...(query.flags & QueryFlag.ack
        ? [{ flags: QueryResponseFlag.ack, payload: undefined }]
        : []),
      ...(payload === undefined ? [] : [{ flags: 0, payload }]),
    ];
    const repliesOf = (from: string): Message[] =>
      kinds.map((kind) => ({
        kind: "user",
        payload: encodeSerfMessage({ kind: "query-response", lamportTime, id, from, ...kind }),
      }));
    const names = [...this.#members.keys()];
    while (names.length > 0 && !this.#isClosed) {
      this.#send(names.splice(0, MESSAGES_PER_PACKET).flatMap(repliesOf));
      await delay(PACKET_INTERVAL_MS);
    }
  }

  #claim(index: number, condition: Condition): Message {
    const node = nameOf(index);
    const incarnation = (this.#incarnation += 1);
    this.#members.set(node, { index, condition });
    if (condition === "suspect" || condition === "dead") {
      return { kind: condition, node, incarnation, from: nameOf(0) };
    }
    return {
      kind: "alive",
      incarnation,
      node,
      address: addressOf(index),
      port: this.#port,
      meta: encodeTags(this.#tagsOf(index, condition), 5),
      // Version 3 advertises eager gossip. Otherwise the agent would forward on their behalf.
      versions: Uint8Array.of(1, 5, 3, 2, 5, 5),
    };
  }

  #send(messages: readonly Message[]): void {
    const parts = messages.map((message) => encodeMessage(message));
    const packet = sealPacket(parts, SETTINGS, { compress: false, checksum: false });
    this.#socket.send(packet, this.#agentPort, "127.0.0.1");
  }
}
