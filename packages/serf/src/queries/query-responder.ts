/**
 * Receives queries and sends the answers.
 *
 * Each query is handled once, even if several copies arrive. Its ack and answer are kept for a
 * while. If an answer was lost, the asker sends the query again, directly to this member, and gets
 * the same answer again, at most {@link REPEAT_LIMIT} times.
 *
 * Source: Serf specification §10.2, §10.3; its weakness 16.
 */
import type { NewsVerdict } from "@x/swim";
import { type AnswerCourier, askerOf, type Asker } from "./answer-courier.ts";
import { NOT_FORWARDED } from "../broadcast-queues.ts";
import { payloadBytes, type Payload } from "../core/arguments.ts";
import { setBounded } from "../core/bounded-map.ts";
import { DedupWindow } from "../core/dedup-window.ts";
import { SerfError } from "../errors.ts";
import { ownedBytes } from "../core/owned-bytes.ts";
import { FILTER_WORK_PER_SECOND, FilterBudget, FilterBudgetSpent } from "./filter-budget.ts";
import { QueryFilterMatcher } from "./query-filter.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime, QueryEvent } from "../serf-event.ts";
import { decodeTags } from "../wire/tag-codec.ts";
import { QueryFlag, QueryResponseFlag, type QueryMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** How often the answer to one query is sent again. */
export const REPEAT_LIMIT = 3;

/** The reference's words for a refused answer. Source: RPC specification §5.1, respond. */
export const REFUSAL = "failed to respond to key query:";

/** How many queries get another try after the budget for filters did not allow a decision. */
const UNDECIDED_LIMIT = 256;

const NO_PAYLOAD = new Uint8Array(0);

/** The ack and answer to one query, kept while the asker may ask again. */
interface RecentAnswer {
  readonly asker: Asker;
  readonly deadlineMs: number;
  ack: Uint8Array | undefined;
  answer: Uint8Array | undefined;
  repeatsLeft: number;
}

/** A query that this member received and that passed its filters. */
export class DeliveredQuery {
  readonly message: QueryMessage;
  readonly deadlineMs: number;
  readonly #answer: (encoded: Uint8Array, nowMs: number) => void;
  readonly #limits: { readonly from: string; readonly responseSizeLimit: number };
  #isAnswered = false;

  constructor(
    message: QueryMessage,
    deadlineMs: number,
    limits: { readonly from: string; readonly responseSizeLimit: number },
    answer: (encoded: Uint8Array, nowMs: number) => void,
  ) {
    this.message = message;
    this.deadlineMs = deadlineMs;
    this.#limits = limits;
    this.#answer = answer;
  }

  get payload(): Uint8Array {
    return this.message.payload ?? NO_PAYLOAD;
  }

  /** @throws {SerfError} `response-too-large`, `response-already-sent` or `past-deadline`. */
  answer(payload: Uint8Array, nowMs: number): void {
    const { lamportTime, id } = this.message;
    const { from } = this.#limits;
    this.answerEncoded(
      encodeSerfMessage({ kind: "query-response", lamportTime, id, from, flags: 0, payload }),
      nowMs,
    );
  }

  /** As `answer`, with a complete encoded response. */
  answerEncoded(
    encoded: Uint8Array,
    nowMs: number,
    bytesLimit: number = this.#limits.responseSizeLimit,
  ): void {
    if (encoded.length > bytesLimit) {
      throw new SerfError(
        "response-too-large",
        `${REFUSAL} response exceeds limit of ${bytesLimit} bytes`,
      );
    }
    if (this.#isAnswered) {
      throw new SerfError("response-already-sent", `${REFUSAL} response already sent`);
    }
    if (nowMs > this.deadlineMs) {
      throw new SerfError("past-deadline", `${REFUSAL} response is past the deadline`);
    }
    this.#isAnswered = true;
    this.#answer(encoded, nowMs);
  }
}

/** Receives a query that this member should answer. */
export type QueryReceiver = (query: DeliveredQuery, nowMs: number) => void;

/** Checks received queries, sends acks, and passes the queries on to the handler. */
export class QueryResponder {
  readonly #context: SerfContext;
  readonly #courier: AnswerCourier;
  readonly #receiver: QueryReceiver;
  readonly #window: DedupWindow<number>;
  readonly #matcher = new QueryFilterMatcher();
  readonly #budget = new FilterBudget(FILTER_WORK_PER_SECOND);
  /** Queries that are handled as new when the asker sends them again, oldest first. */
  readonly #undecided = new Map<string, true>();
  /** Oldest first. */
  readonly #recent = new Map<string, RecentAnswer>();

  constructor(context: SerfContext, courier: AnswerCourier, receiver: QueryReceiver) {
    this.#context = context;
    this.#courier = courier;
    this.#receiver = receiver;
    const { queryBufferLimit, queryBufferSlots } = context.options;
    const limits = { slotCount: queryBufferSlots, weightLimit: queryBufferLimit };
    this.#window = new DedupWindow(
      limits,
      (id) => id,
      () => 1,
    );
  }

  /** Queries with earlier times are no longer answered. */
  raiseMinimumTime(time: LamportTime): void {
    this.#window.raiseMinimumTime(time);
  }

  /** @param encoded - as received. It is passed on unchanged, so that unknown fields survive. */
  handle(message: QueryMessage, encoded: Uint8Array, nowMs: number): NewsVerdict {
    const { queues } = this.#context;
    const verdict = this.#context.admit("query", this.#window, message, message.id);
    const isGossip = (message.flags & QueryFlag.noBroadcast) === 0;
    const key = keyOf(message);
    if (verdict === "duplicate" && !isGossip) {
      if (!this.#undecided.delete(key)) this.#repeat(message, nowMs);
      else if (this.#isMeant(message, nowMs)) this.#accept(message, nowMs);
      return NOT_FORWARDED;
    }
    if (verdict === "duplicate") return queues.overhear("query", key);
    if (verdict !== "new") return NOT_FORWARDED;
    this.#context.measure("query", 1, message.name);
    const forwarding = isGossip ? queues.forward("query", encoded, key) : NOT_FORWARDED;
    if (this.#isMeant(message, nowMs)) this.#accept(message, nowMs);
    return forwarding;
  }

  /** Creates the event for the user. */
  eventOf(query: DeliveredQuery, nowMs: number): QueryEvent {
    const { message, deadlineMs, payload } = query;
    const { environment } = this.#context;
    const context = this.#context;
    return {
      kind: "query",
      lamportTime: message.lamportTime,
      id: message.id,
      name: message.name,
      payload,
      sourceNode: message.sourceNode,
      timeoutMs: deadlineMs - nowMs,
      respond(answer: Payload): void {
        const copy = payloadBytes(answer)?.slice() ?? NO_PAYLOAD;
        if (environment.enter === undefined) query.answer(copy, context.nowMs);
        else environment.enter((atMs) => query.answer(copy, atMs));
      },
    };
  }

  #accept(received: QueryMessage, nowMs: number): void {
    const asker = askerOf(received);
    const payload = received.payload === undefined ? undefined : ownedBytes(received.payload);
    const message: QueryMessage = { ...received, payload, filters: undefined };
    const deadlineMs = nowMs + Number(message.timeoutNs) / 1_000_000;
    const { options, name } = this.#context;
    const kept = asker === undefined ? undefined : this.#keep(message, asker, deadlineMs, nowMs);
    if ((message.flags & QueryFlag.ack) !== 0 && kept !== undefined) {
      const { lamportTime, id, relayFactor } = message;
      const flags = QueryResponseFlag.ack;
      kept.ack = encodeSerfMessage({
        kind: "query-response",
        lamportTime,
        id,
        from: name,
        flags,
        payload: undefined,
      });
      this.#courier.send(kept.asker, kept.ack, relayFactor, nowMs);
    }
    const query = new DeliveredQuery(
      message,
      deadlineMs,
      { from: name, responseSizeLimit: options.queryResponseSizeLimit },
      (encoded, atMs) => {
        if (kept === undefined) return this.#reportUnreachable(message);
        kept.answer = encoded;
        this.#courier.send(kept.asker, encoded, message.relayFactor, atMs);
      },
    );
    this.#receiver(query, nowMs);
  }

  /** Reads the tags from SWIM's metadata, so that a changed tag counts at once. */
  #isMeant(message: QueryMessage, nowMs: number): boolean {
    if (message.filters === undefined) return true;
    const { name, registry, options } = this.#context;
    const tags = registry.find(name)?.member.tags ?? decodeTags(options.swim.meta);
    const report = (problem: string): void =>
      this.#context.report({
        kind: "query-filter-unreadable",
        query: message.name,
        message: problem,
      });
    this.#budget.refill(nowMs);
    try {
      return this.#matcher.matches(message.filters, name, tags, report, this.#budget);
    } catch (error) {
      if (!(error instanceof FilterBudgetSpent)) throw error;
      // Without an ack the asker sees this member as missing, and asks it again.
      setBounded(this.#undecided, keyOf(message), true, UNDECIDED_LIMIT);
      report("query not answered: the filters of recent queries have needed too much work");
      return false;
    }
  }

  #keep(message: QueryMessage, asker: Asker, deadlineMs: number, nowMs: number): RecentAnswer {
    const kept: RecentAnswer = {
      asker,
      deadlineMs,
      ack: undefined,
      answer: undefined,
      repeatsLeft: REPEAT_LIMIT,
    };
    const { recentAnswerLimit } = this.#context.options;
    for (const [key, { deadlineMs: endMs }] of this.#recent) {
      if (this.#recent.size < recentAnswerLimit && endMs >= nowMs) break;
      this.#recent.delete(key);
    }
    if (recentAnswerLimit > 0) this.#recent.set(keyOf(message), kept);
    return kept;
  }

  #repeat(message: QueryMessage, nowMs: number): void {
    const kept = this.#recent.get(keyOf(message));
    if (kept === undefined || nowMs > kept.deadlineMs || kept.repeatsLeft === 0) return;
    const ack = (message.flags & QueryFlag.ack) === 0 ? undefined : kept.ack;
    if (ack === undefined && kept.answer === undefined) return;
    kept.repeatsLeft -= 1;
    // The answer goes to the asker of the first copy, whatever address this copy contains.
    if (ack !== undefined) this.#courier.sendAgain(kept.asker, ack, nowMs);
    if (kept.answer !== undefined) this.#courier.sendAgain(kept.asker, kept.answer, nowMs);
    this.#context.report({ kind: "answer-repeated", id: message.id });
  }

  #reportUnreachable(message: QueryMessage): void {
    this.#context.report({
      kind: "answer-failed",
      query: message.name,
      asker: undefined,
      message: "the query names no address to answer to",
    });
  }
}

function keyOf(message: QueryMessage): string {
  return `${message.lamportTime}:${message.id}`;
}
