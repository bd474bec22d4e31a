/**
 * Reads a message of a stream, without envelopes: a type byte, records, and in some messages more bytes,
 * whose number is in a record. The message has no length, so it is read piece by piece as it arrives.
 *
 * Memory is never allocated for bytes that are only announced. A record is decoded when it is complete.
 * Each byte is scanned once, even if the pieces are very small.
 *
 * Source: wire specification §10, §11, §13.
 */
import { WireError } from "./errors.ts";
import { MessageType, type StreamMessage } from "./message.ts";
import { ack, ping } from "./message-codec.ts";
import { checkMessage } from "./message-validation.ts";
import { MsgpackReader } from "./msgpack-reader.ts";
import { MsgpackScanner } from "./msgpack-scanner.ts";
import { PushPullDecoder } from "./push-pull-codec.ts";
import { bytes, record, unsigned, type Format } from "./record-format.ts";
import type { StreamBuffer } from "./stream-buffer.ts";
import { decodeName } from "./utf8.ts";
import type { WireLimits } from "./wire-limits.ts";

/**
 * Which end of a connection a member is.
 *
 * `dialler` opened the connection and sent the request; `acceptor` answers it.
 */
export type StreamRole = "dialler" | "acceptor";

/** A user message on a stream: the size of the payload, which follows. */
export const userHeader: Format<{ payloadBytes: number }> = record({
  payloadBytes: ["UserMsgLen", unsigned(Number.MAX_SAFE_INTEGER)],
});
export const errorRecord: Format<{ text: Uint8Array }> = record({ text: ["Error", bytes] });

/** The next part of the message. */
type Phase = "type" | "ping" | "ack" | "error" | "user" | "user-payload" | "push-pull" | "complete";

/** Reads one message from a buffer, as far as its bytes have arrived. */
export class StreamBodyReader {
  readonly #limits: WireLimits;
  readonly #role: StreamRole;
  readonly #scanner = new MsgpackScanner();
  /** How many bytes of the current record were scanned. */
  #scannedBytes = 0;
  #phase: Phase = "type";
  #userBytes = 0;
  #pushPull: PushPullDecoder | undefined;
  #message: StreamMessage | undefined;

  constructor(limits: WireLimits, role: StreamRole) {
    this.#limits = limits;
    this.#role = role;
  }

  /** The message once it is complete. */
  get message(): StreamMessage | undefined {
    return this.#message;
  }

  /** How many members of a push/pull were skipped because their records are invalid. */
  get rejectedNodeCount(): number {
    return this.#pushPull?.rejectedNodeCount ?? 0;
  }

  /** Reads what it can, but at most `maxNodes` members. @returns whether there is more. */
  read(buffer: StreamBuffer, maxNodes: number): boolean {
    if (this.#phase === "type" && !this.#readType(buffer)) return false;
    if (this.#phase === "complete") return false;
    if (this.#phase === "user-payload") {
      this.#readUserPayload(buffer);
      return false;
    }
    if (this.#phase === "push-pull") return this.#readPushPull(buffer, maxNodes);
    const reader = this.#takeRecord(buffer);
    if (reader === undefined) return false;
    this.#readRecord(reader);
    if (this.#message === undefined) this.#readUserPayload(buffer);
    return false;
  }

  #readType(buffer: StreamBuffer): boolean {
    const type = buffer.at(0);
    if (type === undefined) return false;
    const phase = this.#role === "acceptor" ? REQUEST_PHASES.get(type) : REPLY_PHASES.get(type);
    if (phase === undefined) {
      const isKnown = REQUEST_PHASES.has(type) || REPLY_PHASES.has(type);
      throw new WireError(
        isKnown || type === MessageType.encrypt || type === MessageType.compress
          ? "misplaced-type"
          : "unknown-type",
        `a message of type ${type} is not valid in this direction of a stream`,
      );
    }
    buffer.discard(1);
    this.#phase = phase;
    if (phase === "push-pull") this.#pushPull = new PushPullDecoder(this.#limits);
    return true;
  }

  /** Removes the next record from the buffer. @returns a reader for it; `undefined` if it is incomplete. */
  #takeRecord(buffer: StreamBuffer): MsgpackReader | undefined {
    const { bytes, start, end } = buffer;
    this.#scannedBytes = this.#scanner.scan(bytes, start + this.#scannedBytes, end) - start;
    if (this.#scannedBytes > this.#limits.recordBytes) {
      throw new WireError("too-large", `a record has more than ${this.#limits.recordBytes} bytes`);
    }
    if (!this.#scanner.isComplete) return undefined;
    const reader = new MsgpackReader(bytes, start, start + this.#scannedBytes);
    buffer.discard(this.#scannedBytes);
    this.#scanner.reset();
    this.#scannedBytes = 0;
    return reader;
  }

  #readRecord(reader: MsgpackReader): void {
    switch (this.#phase) {
      case "ping": {
        const message = ping.read(reader);
        checkMessage(message, this.#limits);
        return this.#complete(message);
      }
      case "ack":
        return this.#complete(ack.read(reader));
      case "error": {
        const { text } = errorRecord.read(reader);
        const shownBytes = Math.min(text.length, this.#limits.errorTextBytes);
        return this.#complete({ kind: "error", error: decodeName(text, 0, shownBytes) });
      }
      default:
        this.#userBytes = userHeader.read(reader).payloadBytes;
        if (this.#userBytes > this.#limits.userMessageBytes) {
          const limit = this.#limits.userMessageBytes;
          throw new WireError("too-large", `a user message has more than ${limit} bytes`);
        }
        this.#phase = "user-payload";
    }
  }

  #readUserPayload(buffer: StreamBuffer): void {
    if (buffer.length < this.#userBytes) return;
    this.#complete({ kind: "user", payload: buffer.view(this.#userBytes).slice() });
  }

  #readPushPull(buffer: StreamBuffer, maxNodes: number): boolean {
    const draft = this.#pushPull;
    if (draft === undefined) return false;
    draft.checkSize(buffer.length);
    let nodesLeft = maxNodes;
    while (draft.wantsRecord) {
      if (draft.hasHeader) {
        if (nodesLeft <= 0) return true;
        nodesLeft -= 1;
      }
      const before = buffer.length;
      const reader = this.#takeRecord(buffer);
      if (reader === undefined) return false;
      draft.readRecord(reader, before - buffer.length);
    }
    if (buffer.length >= draft.userStateBytes) {
      this.#complete(draft.finish(buffer.view(draft.userStateBytes).slice()));
    }
    return false;
  }

  #complete(message: StreamMessage): void {
    this.#phase = "complete";
    this.#message = message;
  }
}

/** The types of requests. Source: wire specification §1. */
const REQUEST_PHASES: ReadonlyMap<number, Phase> = new Map([
  [MessageType.ping, "ping"],
  [MessageType.pushPull, "push-pull"],
  [MessageType.user, "user"],
]);

/** The types of replies. Only our members reply with a user message. Source: wire specification §1. */
const REPLY_PHASES: ReadonlyMap<number, Phase> = new Map([
  [MessageType.ack, "ack"],
  [MessageType.pushPull, "push-pull"],
  [MessageType.error, "error"],
  [MessageType.user, "user"],
]);
