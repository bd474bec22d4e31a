/**
 * The handle used to ack and respond to a received query.
 *
 * Handlers and RPC clients can retain a query until its deadline, which the requester chooses. To
 * limit memory use, the handle takes only a few hundred bytes and does not reference the query's
 * name or payload.
 *
 * Source: Serf specification §10.3.
 */
import { payloadBytes, type Payload } from "../core/arguments.ts";
import { RESPOND_ERROR_PREFIX, SerfError } from "../errors.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { DIRECT_BYTES_LIMIT, QueryResponseFlag, type QueryMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import { isDirect } from "./direct-query.ts";

const NO_PAYLOAD = new Uint8Array(0);

/** Sends an encoded ack or response to the requester. */
export type SendReply = (kind: "ack" | "response", encoded: Uint8Array, nowMs: number) => void;

/** Sends the ack and at most one response to a query. */
export class Reply {
  readonly deadlineMs: number;
  readonly #context: SerfContext;
  readonly #lamportTime: LamportTime;
  readonly #id: number;
  readonly #isDirect: boolean;
  readonly #send: SendReply;
  #hasResponded = false;

  constructor(context: SerfContext, query: QueryMessage, deadlineMs: number, send: SendReply) {
    this.deadlineMs = deadlineMs;
    this.#context = context;
    this.#lamportTime = query.lamportTime;
    this.#id = query.id;
    this.#isDirect = isDirect(query);
    this.#send = send;
  }

  /**
   * Implements `QueryEvent.respond`, which application code can call at any time. It runs
   * `sendResponse` through the driver, which supplies the current time and performs the resulting
   * I/O.
   */
  readonly respond = (payload: Payload): void => {
    const bytes = payloadBytes(payload) ?? NO_PAYLOAD;
    const { environment, nowMs } = this.#context;
    if (environment.enter === undefined) this.sendResponse(bytes, nowMs);
    else environment.enter((atMs) => this.sendResponse(bytes, atMs));
  };

  ack(nowMs: number): void {
    this.#send("ack", this.#encode(QueryResponseFlag.ack, undefined), nowMs);
  }

  /**
   * Encodes and sends the response.
   *
   * @throws {SerfError} `response-too-large`, `response-already-sent` or `past-deadline`.
   */
  sendResponse(payload: Uint8Array, nowMs: number): void {
    const { queryResponseSizeLimit } = this.#context.options;
    const bytesLimit = Math.max(queryResponseSizeLimit, this.#isDirect ? DIRECT_BYTES_LIMIT : 0);
    this.sendEncodedResponse(this.#encode(0, payload), nowMs, bytesLimit);
  }

  /** Like `sendResponse`, but takes a response message that is already encoded. */
  sendEncodedResponse(encoded: Uint8Array, nowMs: number, bytesLimit: number): void {
    if (encoded.length > bytesLimit) {
      throw new SerfError(
        "response-too-large",
        `${RESPOND_ERROR_PREFIX} response exceeds limit of ${bytesLimit} bytes`,
      );
    }
    if (this.#hasResponded) {
      throw new SerfError("response-already-sent", `${RESPOND_ERROR_PREFIX} response already sent`);
    }
    if (nowMs > this.deadlineMs) {
      throw new SerfError("past-deadline", `${RESPOND_ERROR_PREFIX} response is past the deadline`);
    }
    this.#hasResponded = true;
    this.#send("response", encoded, nowMs);
  }

  #encode(flags: number, payload: Uint8Array | undefined): Uint8Array {
    return encodeSerfMessage({
      kind: "query-response",
      lamportTime: this.#lamportTime,
      id: this.#id,
      from: this.#context.name,
      flags: flags | (this.#isDirect ? QueryResponseFlag.direct : 0),
      payload,
    });
  }
}
