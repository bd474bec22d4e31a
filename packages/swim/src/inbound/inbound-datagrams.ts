/**
 * Passes each message of a datagram to the part that handles it.
 *
 * Pings and their answers are handled at once (`ping-answers.ts`, `ack-table.ts`). All other messages wait in
 * `inbound-queue.ts` for `membership.ts` or the layer above.
 */
import type { Membership } from "../claims/membership.ts";
import { effectivePort, type CoreContext } from "../core-context.ts";
import type { Datagram } from "../core/protocol-core.ts";
import type { Timer } from "../core/timer-table.ts";
import type { AckTable } from "../detector/ack-table.ts";
import type { PingAnswers } from "../detector/ping-answers.ts";
import type { Endpoint } from "../endpoint.ts";
import type { ReceivedNews } from "../gossip/spread-policy.ts";
import {
  addressBytes,
  MessageType,
  openPacket,
  type DatagramMessage,
  type PacketSink,
  type WireError,
} from "../wire/index.ts";
import { InboundQueue, type InboundItem, type QueuedMessage } from "./inbound-queue.ts";

/** How many waiting messages are handled before the driver can do something else. */
const DRAIN_SLICE = 256;

/** Receives all datagrams of one core. */
export class InboundDatagrams implements PacketSink {
  /** The last datagram's sender and user messages, until the core has passed them to the spread policy. */
  #received: (ReceivedNews & { readonly messages: Uint8Array[]; isProbe: boolean }) | undefined;
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #answers: PingAnswers;
  readonly #acks: AckTable;
  readonly #inbound: InboundQueue;
  #drainTimer: Timer | undefined;
  /** Who sent the datagram that is being decoded. */
  #source: Endpoint = { address: "0.0.0.0", port: 0 };
  #nowMs = 0;

  constructor(context: CoreContext, membership: Membership, answers: PingAnswers, acks: AckTable) {
    this.#context = context;
    this.#membership = membership;
    this.#answers = answers;
    this.#acks = acks;
    this.#inbound = new InboundQueue(context.options.inboundQueueLimit);
  }

  handle({ bytes, source }: Datagram, nowMs: number): void {
    this.#source = source;
    this.#received = { source, messages: [], isProbe: false, atMs: nowMs };
    this.#nowMs = nowMs;
    this.#answers.beginDatagram();
    openPacket(bytes, this.#context.settings, this);
    this.#drain(nowMs);
  }

  /** Returns the user messages of the last datagram once, if it had any. */
  takeReceived(): ReceivedNews | undefined {
    const received = this.#received;
    this.#received = undefined;
    return received?.messages.length === 0 ? undefined : received;
  }

  /** Drops the messages that wait. */
  clear(): void {
    this.#inbound.clear();
  }

  passOver(bytes: Uint8Array, start: number, end: number): boolean {
    if (bytes[start] !== MessageType.user || start === end) {
      return this.#membership.repetitions.isRepeated(bytes, start, end);
    }
    if (this.#context.delegate.skipsUserMessage?.(bytes, start + 1, end) !== true) return false;
    this.#received?.messages.push(bytes.subarray(start, end));
    return true;
  }

  handleRejected({ code, message }: WireError): void {
    this.#context.outbox.report({ kind: "packet-rejected", source: this.#source, code, message });
  }

  handleMessage(message: DatagramMessage, encoded: Uint8Array): void {
    const source = this.#source;
    if (this.#received !== undefined && "sequenceNumber" in message) this.#received.isProbe = true;
    switch (message.kind) {
      case "ping":
        return this.#answers.handlePing(message, source, this.#nowMs);
      case "indirect-ping":
        return this.#answers.handleIndirectPing(message, source, this.#nowMs);
      case "ack":
        return this.#acks.handleAck(message, source, this.#nowMs);
      case "nack":
        return this.#acks.handleNack(message.sequenceNumber, source, this.#nowMs);
      case "alive":
        if (this.#allowsSource(source)) this.#queue(message, encoded, source);
        return;
      case "suspect":
      case "dead":
        return this.#queue(message, encoded, source);
      case "user":
        this.#received?.messages.push(encoded);
        return this.#queue(message, encoded, source);
    }
  }

  #queue(message: QueuedMessage, encoded: Uint8Array, source: Endpoint): void {
    if (this.#inbound.offer({ message, encoded, source })) return;
    const { outbox } = this.#context;
    outbox.report({ kind: "inbound-queue-full", source, messageKind: message.kind });
  }

  /** An alive message must come from an allowed network. Source: behaviour specification §13. */
  #allowsSource(source: Endpoint): boolean {
    const { options, outbox } = this.#context;
    if (options.allowedNetworks.length === 0) return true;
    if (this.#membership.allowsAddress(addressBytes(source.address))) return true;
    const message = "an alive message from outside the allowed networks";
    outbox.report({ kind: "packet-rejected", source, code: "not-allowed", message });
    return false;
  }

  #drain(nowMs: number): void {
    for (let count = 0; count < DRAIN_SLICE; count += 1) {
      const item = this.#inbound.take();
      if (item === undefined) return;
      this.#handleQueued(item, nowMs);
    }
    if (this.#inbound.size === 0 || this.#drainTimer?.isWaiting === true) return;
    this.#drainTimer = this.#context.timers.set(nowMs, (dueMs) => this.#drain(dueMs));
  }

  #handleQueued({ encoded, message, source }: InboundItem, nowMs: number): void {
    const origin = { encoded, source };
    switch (message.kind) {
      case "alive": {
        const port = effectivePort(message.port, this.#context.options);
        // The claim that we forward must have a port that others can use.
        const isSame = port === message.port;
        const claim = isSame ? message : { ...message, port };
        return this.#membership.handleAlive(claim, isSame ? origin : { source }, nowMs);
      }
      case "suspect":
        return this.#membership.handleSuspect(message, origin, nowMs);
      case "dead":
        return this.#membership.handleDead(message, origin, nowMs);
      case "user":
        return this.handleUserMessage(message.payload, nowMs);
    }
  }

  /** Passes a message from a datagram or a stream to the layer above. */
  handleUserMessage(payload: Uint8Array, nowMs: number): void {
    const { delegate, outbox } = this.#context;
    delegate.handleUserMessage?.(payload, nowMs);
    outbox.emit({ kind: "user-message", payload });
  }
}
