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
import type { JoinIntentMessage } from "../wire/message.ts";
import { RecentMessages, type Repeat } from "./recent-messages.ts";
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
  readonly #recent = new RecentMessages();

  constructor(context: SerfContext, handlers: IntakeHandlers) {
    this.#context = context;
    this.#handlers = handlers;
  }

  /** Handles a part of a packet without decoding it, if it repeats a recent one. @returns whether it did. */
  handleRepeated(packet: Uint8Array, start: number, end: number): boolean {
    if (!this.#recent.handle(packet, start, end)) return false;
    this.#context.measure("message-received-bytes", end - start);
    return true;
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
      case "join": {
        const owned = ownedBytes(bytes);
        if (membership.handleJoinIntent(message, nowMs))
          membership.forwardJoinIntent(message, owned);
        return this.#recent.remember(owned, repeatedJoin(this.#context, message));
      }
      case "user-event": {
        const owned = ownedBytes(bytes);
        const key = userEvents.handle(message, owned, nowMs);
        if (key !== undefined) this.#recent.remember(owned, repeatedEvent(queues, key));
        return;
      }
      case "query":
        return responder.handle(message, bytes, nowMs);
      case "query-response":
        return queries.handleResponse(message, nowMs);
      case "relay":
        return courier.passOn(message, nowMs);
    }
  }
}

/** Only while it is the last intent about its member, which may have left or been forgotten since. */
function repeatedJoin({ queues, registry }: SerfContext, join: JoinIntentMessage): Repeat {
  return () => {
    if (registry.find(join.node)?.statusTime !== join.lamportTime) return false;
    queues.overhearJoin(join);
    return true;
  };
}

function repeatedEvent(queues: SerfContext["queues"], key: string): Repeat {
  return () => {
    queues.overhear("event", key);
    return true;
  };
}
