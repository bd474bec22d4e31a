/**
 * Demultiplexes an agent's messages to calls and streams by sequence number, without doing I/O.
 *
 * A response header does not say whether a body follows. The dispatcher finds out from the call or
 * stream that has the header's sequence number. If there is none, it tries to read the next value
 * as a header, and skips the value if it is not one. (HashiCorp Serf's client loses its place in
 * the byte stream in this case.)
 *
 * Source: RPC specification §3, §4, §5 (which responses have a body) and §12.
 */
import { AUTHENTICATION_REQUIRED, decodeResponseHeader } from "../commands/command.ts";
import { FrameSplitter, responseLimits } from "../codec/frame-codec.ts";
import type { RpcError } from "./rpc-error.ts";

/**
 * The errors whose response has no body, even if the command's response normally has one.
 *
 * Source: RPC specification §5.
 */
const BODILESS_ERRORS: ReadonlySet<string> = new Set([
  AUTHENTICATION_REQUIRED,
  "Handshake required",
  "Unsupported command",
]);

/** A command that has been sent and is awaiting its response. */
export interface PendingCall {
  readonly hasBody: boolean;
  /**
   * @param body - absent if the command has no response body or the error is in `BODILESS_ERRORS`.
   */
  onReply(error: string, body: Uint8Array | undefined): void;
  onLost(error: RpcError): void;
}

/**
 * Receives the records (events, log lines or query responses) of a subscription that the agent has
 * accepted.
 */
interface RecordSink {
  onRecord(body: Uint8Array): void;
  /** Called when the connection ends. `error` is `undefined` if it was closed locally. */
  onLost(error: RpcError | undefined): void;
}

type Expected =
  | { readonly kind: "header" }
  | { readonly kind: "body"; readonly call: PendingCall; readonly error: string }
  | { readonly kind: "record"; readonly sink: RecordSink };

const EXPECT_HEADER: Expected = { kind: "header" };

export class ResponseDispatcher {
  readonly #splitter = new FrameSplitter(responseLimits);
  readonly #calls = new Map<bigint, PendingCall>();
  readonly #sinks = new Map<bigint, RecordSink>();
  #expected: Expected = EXPECT_HEADER;
  #lastSeq = 0n;

  get pendingCallCount(): number {
    return this.#calls.size;
  }

  /** Allocates a sequence number. Numbers start at 1 and are never reused. */
  nextSeq(): bigint {
    this.#lastSeq += 1n;
    return this.#lastSeq;
  }

  expectReply(seq: bigint, call: PendingCall): void {
    this.#calls.set(seq, call);
  }

  /**
   * Routes the records with this sequence number to `sink`. Call it synchronously from `onReply`,
   * because the first records may arrive in the same chunk of bytes as the response and would
   * otherwise be missed.
   */
  subscribe(seq: bigint, sink: RecordSink): void {
    this.#sinks.set(seq, sink);
  }

  /** Stops routing the records with this sequence number. Any that still arrive are ignored. */
  unsubscribe(seq: bigint): void {
    this.#sinks.delete(seq);
  }

  /**
   * Parses received bytes and dispatches every complete message.
   *
   * @throws {WireError} if the bytes are not valid. The connection is then unusable.
   */
  handleBytes(segment: Uint8Array): void {
    this.#splitter.push(segment);
    for (;;) {
      const value = this.#splitter.next();
      if (value === undefined) return;
      this.#handleValue(value);
    }
  }

  /**
   * Fails all pending calls and ends all streams. Call it when the connection has closed.
   *
   * @param error - the error that pending calls fail with.
   * @param isLocalClose - true if the connection was closed locally, so streams end without an
   *   error.
   */
  close(error: RpcError, { isLocalClose }: { readonly isLocalClose: boolean }): void {
    const calls = [...this.#calls.values()];
    const sinks = [...this.#sinks.values()];
    if (this.#expected.kind === "body") calls.push(this.#expected.call);
    this.#expected = EXPECT_HEADER;
    this.#calls.clear();
    this.#sinks.clear();
    for (const call of calls) call.onLost(error);
    for (const sink of sinks) sink.onLost(isLocalClose ? undefined : error);
  }

  #handleValue(value: Uint8Array): void {
    const expected = this.#expected;
    this.#expected = EXPECT_HEADER;
    if (expected.kind === "body") expected.call.onReply(expected.error, value);
    else if (expected.kind === "record") expected.sink.onRecord(value);
    else this.#handleHeader(value);
  }

  #handleHeader(value: Uint8Array): void {
    const header = decodeResponseHeader(value);
    if (header === undefined) return;
    const { Seq: seq, Error: error } = header;
    const call = this.#calls.get(seq);
    if (call !== undefined) {
      this.#calls.delete(seq);
      if (call.hasBody && !BODILESS_ERRORS.has(error)) {
        this.#expected = { kind: "body", call, error };
      } else {
        call.onReply(error, undefined);
      }
      return;
    }
    const sink = this.#sinks.get(seq);
    if (sink !== undefined) this.#expected = { kind: "record", sink };
  }
}
