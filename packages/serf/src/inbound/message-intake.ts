/**
 * Decodes user messages of SWIM and passes each to the part of Serf that handles it.
 *
 * Source: Serf specification §3, §8.2.
 */
import { WireError } from "@x/swim/wire";
import type { AnswerCourier } from "../queries/answer-courier.ts";
import type { Membership } from "../members/membership.ts";
import { ownedBytes } from "../core/owned-bytes.ts";
import type { QueryResponder } from "../queries/query-responder.ts";
import type { Queries } from "../queries/query.ts";
import type { SerfContext } from "../serf-context.ts";
import type { UserEvents } from "../events/user-event.ts";
import { attempt, decodeArrivingMessage, type ArrivingMessage } from "../wire/message-codec.ts";

/** The handler of each kind of message. */
export interface IntakeHandlers {
  readonly membership: Membership;
  readonly userEvents: UserEvents;
  readonly responder: QueryResponder;
  readonly queries: Queries;
  readonly courier: AnswerCourier;
}

/** Every user message passes here. Malformed ones are reported and dropped. */
export class MessageIntake {
  readonly #context: SerfContext;
  readonly #handlers: IntakeHandlers;

  constructor(context: SerfContext, handlers: IntakeHandlers) {
    this.#context = context;
    this.#handlers = handlers;
  }

  /** Never throws, whatever the bytes contain. */
  handle(bytes: Uint8Array, nowMs: number): void {
    if (bytes.length === 0) return;
    const message = attempt(() => decodeArrivingMessage(bytes));
    if (message instanceof WireError) {
      const { code, message: problem } = message;
      this.#context.report({ kind: "message-rejected", code, message: problem });
      return;
    }
    const { kind } = message;
    const subject =
      "node" in message ? message.node : "from" in message ? message.from : message.name;
    this.#context.report({ kind: "message-received", messageKind: kind, subject });
    this.#dispatch(message, bytes, nowMs);
  }

  #dispatch(message: ArrivingMessage, bytes: Uint8Array, nowMs: number): void {
    const { membership, userEvents, responder, queries, courier } = this.#handlers;
    const { queues } = this.#context;
    switch (message.kind) {
      case "leave":
        if (membership.handleLeaveIntent(message, nowMs)) {
          queues.queueIntent(message, ownedBytes(bytes));
        }
        return;
      case "join":
        if (membership.handleJoinIntent(message, nowMs)) {
          membership.forwardJoinIntent(message, ownedBytes(bytes));
        }
        return;
      case "user-event":
        return userEvents.handle(message, bytes, nowMs);
      case "query":
        return responder.handle(message, bytes, nowMs);
      case "query-response":
        return queries.handleResponse(message, nowMs);
      case "relay":
        return courier.passOn(message, nowMs);
    }
  }
}
