/**
 * Receives queries and sends the answers.
 *
 * Each query is handled once, even if several copies arrive. Its ack and answer are kept for a
 * while. If an answer was lost, the asker sends the query again, directly to this member, and gets
 * the same answer again, at most {@link RETRANSMIT_LIMIT} times. If many members reply, each waits a little
 * (`jitter.ts`).
 *
 * Source: Serf specification §10.2, §10.3; its weakness 16.
 */
import type { NewsVerdict } from "@x/swim";
import { TokenBucket } from "@x/swim/core/internal";
import { type ResponseSender, requesterOf, type Requester } from "./response-sender.ts";
import { NOT_FORWARDED } from "../broadcast-queues.ts";
import { setBounded } from "../core/bounded-map.ts";
import { DedupWindow, type DedupVerdict } from "../core/dedup-window.ts";
import { unshareBytes } from "../core/unshare-bytes.ts";
import { NAME_BYTES_LIMIT } from "../members/name-validation.ts";
import { ExpiringMap } from "./expiring-map.ts";
import { RESPONSE_RELAY_COUNT, isDirect } from "./direct-query.ts";
import { DirectQueryDedup } from "./direct-query-dedup.ts";
import { FILTER_WORK_PER_SECOND, FilterBudgetExhausted, chargeTo } from "./filter-cpu-budget.ts";
import { LargeResponseThrottle } from "./large-response-throttle.ts";
import { ProcessPauseDetector } from "./process-pause-detector.ts";
import { QueryFilterMatcher } from "./query-filter.ts";
import { isBuiltInQuery, timeoutMsOf } from "./query-parameters.ts";
import { Reply, type SendReply } from "./reply.ts";
import { fitsDatagram } from "./send-to-member.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { JITTER_THRESHOLD_MEMBERS, clusterJitterMs } from "@x/swim/core/internal";
import { decodeTags } from "../wire/tag-codec.ts";
import { QueryFlag, type QueryMessage } from "../wire/message.ts";

/** How often the answer to one query is sent again: directly, and through relays. */
export const RETRANSMIT_LIMIT = 3;
export const RELAYED_RETRANSMIT_LIMIT = 6;

/** The most bytes of answers that are kept for this. */
const RESPONSE_CACHE_BYTES = 8 * 1_048_576;

/** A direct query without a serial is remembered this much longer than its timeout, since a copy may be slow. */
const LATE_DUPLICATE_MS = 2_000;

/** How many queries get another try, after a pause or when the budget for filters was spent. */
const UNDECIDED_LIMIT = 256;

/** A reply waits for at most this share of the time that its query has left. */
const MAX_JITTER_SHARE = 1 / 5;

/** The type byte of a filter that names members. Source: Serf specification §3.6. */
const NAMES_FILTER = 0;

const NO_PAYLOAD = new Uint8Array(0);

/** How long a reply waits if it is ready at this time. */
type Jitter = (nowMs: number) => number;

/** What an answer needs of its query. */
interface ResponseTarget {
  readonly requester: Requester;
  readonly deadlineMs: number;
  readonly isBuiltIn: boolean;
}

/** The ack and answer to one query, kept while the asker may ask again. */
interface CachedResponse {
  readonly call: ResponseTarget;
  ack: Uint8Array | undefined;
  answer: Uint8Array | undefined;
  readonly retransmitsLeft: { direct: number; relayed: number };
}

/** A query that this member received and that passed its filters. */
export interface DeliveredQuery {
  readonly message: QueryMessage;
  readonly payload: Uint8Array;
  readonly reply: Reply;
}

/** Receives a query that this member should answer. */
export type QueryReceiver = (query: DeliveredQuery, nowMs: number) => void;

/** Checks received queries, sends acks, and passes the queries on to the handler. */
export class QueryResponder {
  readonly pauses: ProcessPauseDetector = new ProcessPauseDetector();
  readonly #context: SerfContext;
  readonly #responseSender: ResponseSender;
  readonly #receiver: QueryReceiver;
  readonly #window: DedupWindow<number>;
  readonly #matcher = new QueryFilterMatcher();
  readonly #budget = new TokenBucket(FILTER_WORK_PER_SECOND);
  /** Queries that are handled as new when the asker sends them again, oldest first. */
  readonly #undecided = new Map<string, true>();
  /** The direct queries that were handled, with and without a serial. They have no place in the window of times. */
  readonly #directDedup: DirectQueryDedup;
  readonly #seenDirect: ExpiringMap<string, true>;
  readonly #largeResponses: LargeResponseThrottle;
  readonly #responseCache: ExpiringMap<string, CachedResponse>;

  constructor(context: SerfContext, responseSender: ResponseSender, receiver: QueryReceiver) {
    this.#context = context;
    this.#responseSender = responseSender;
    this.#receiver = receiver;
    const { queryBufferLimit, queryBufferSlots, recentAnswerLimit } = context.options;
    this.#directDedup = new DirectQueryDedup(context);
    this.#largeResponses = new LargeResponseThrottle(context);
    this.#seenDirect = new ExpiringMap({ count: queryBufferLimit });
    this.#responseCache = new ExpiringMap({
      count: recentAnswerLimit,
      bytes: RESPONSE_CACHE_BYTES,
    });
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
    const key = keyOf(message);
    const isGossip = (message.flags & QueryFlag.noBroadcast) === 0;
    const source = isGossip ? "message" : "private";
    const isBelieved =
      isDirect(message) || this.#context.witness("query", message.lamportTime, source);
    if (!isBelieved) return NOT_FORWARDED;
    const verdict = this.#admit(message, key, nowMs);
    this.#reportRejection(message, verdict);
    if (verdict === "duplicate" && !isGossip) {
      if (this.#undecided.delete(key)) this.#decide(message, key, nowMs);
      else this.#retransmitResponse(message, key, nowMs);
      return NOT_FORWARDED;
    }
    if (verdict === "duplicate") return queues.noteDuplicate("query", key);
    if (verdict !== "new") return NOT_FORWARDED;
    this.#context.measure("query", 1, message.name);
    const isNews = isGossip && !this.#mayBeExpired(message, nowMs);
    const forwarding = isNews ? queues.forward("query", encoded, key) : NOT_FORWARDED;
    this.#decide(message, key, nowMs);
    return forwarding;
  }

  #decide(message: QueryMessage, key: string, nowMs: number): void {
    if (this.#mayBeExpired(message, nowMs)) setBounded(this.#undecided, key, true, UNDECIDED_LIMIT);
    else if (this.#matchesFilters(message, nowMs)) this.#accept(message, key, nowMs);
  }

  #mayBeExpired(message: QueryMessage, nowMs: number): boolean {
    const isOwn = message.sourceNode === this.#context.name;
    return !isOwn && this.pauses.mayHaveWaited(timeoutMsOf(message), nowMs);
  }

  #admit(message: QueryMessage, key: string, nowMs: number): DedupVerdict {
    const { id, lamportTime, serial } = message;
    if (!isDirect(message))
      return this.#window.admit(lamportTime, id, this.#context.clocks.query.time);
    if (serial !== undefined) return this.#directDedup.admit(serial, lamportTime, nowMs);
    if (this.#seenDirect.find(key, nowMs) === true) return "duplicate";
    this.#seenDirect.add(key, true, nowMs + timeoutMsOf(message) + LATE_DUPLICATE_MS, nowMs);
    return "new";
  }

  #reportRejection({ lamportTime, name }: QueryMessage, verdict: DedupVerdict): void {
    const context = this.#context;
    if (verdict === "full") {
      const message = `too many queries have the same Lamport time ${lamportTime}`;
      context.report({ kind: "message-rejected", code: "window-full", message });
    }
    if (verdict === "too-old") {
      const currentTime = context.clocks.query.time;
      context.report({
        kind: "message-outdated",
        messageKind: "query",
        name,
        lamportTime,
        currentTime,
      });
    }
  }

  #accept(message: QueryMessage, key: string, nowMs: number): void {
    const { name, serial } = message;
    if (serial && isDirect(message)) this.#context.snapshot?.recordCall(serial);
    const deadlineMs = nowMs + timeoutMsOf(message);
    const requester = this.#copyRequester(message);
    const call = requester && { requester, deadlineMs, isBuiltIn: isBuiltInQuery(name) };
    const retransmitsLeft = { direct: RETRANSMIT_LIMIT, relayed: RELAYED_RETRANSMIT_LIMIT };
    const kept = call && { call, ack: undefined, answer: undefined, retransmitsLeft };
    if (kept !== undefined) this.#responseCache.add(key, kept, deadlineMs, nowMs);
    const send = this.#sender(
      key,
      call,
      message.relayFactor,
      this.#drawJitter(message, deadlineMs),
    );
    const reply = new Reply(this.#context, message, deadlineMs, send);
    if ((message.flags & QueryFlag.ack) !== 0 && requester !== undefined) reply.ack(nowMs);
    const payload = message.payload === undefined ? NO_PAYLOAD : unshareBytes(message.payload);
    this.#receiver({ message, payload, reply }, nowMs);
  }

  /** Keeps nothing of the message: a stranger's name may be as long as a query, and an answer needs none. */
  #copyRequester(message: QueryMessage): Requester | undefined {
    const requester = requesterOf(message);
    if (requester === undefined) return undefined;
    const known = this.#context.registry.find(requester.name)?.name;
    const name = known ?? (requester.name.length <= NAME_BYTES_LIMIT ? requester.name : "");
    return { name, address: unshareBytes(requester.address), endpoint: requester.endpoint };
  }

  #sender(
    key: string,
    call: ResponseTarget | undefined,
    relayFactor: number,
    waitMs: Jitter,
  ): SendReply {
    return (kind, encoded, nowMs) => {
      if (call === undefined) {
        const message = "the query has no reply address";
        return this.#context.report({
          kind: "answer-failed",
          query: "",
          asker: undefined,
          message,
        });
      }
      const kept = this.#responseCache.find(key, nowMs);
      if (kept !== undefined) {
        kept[kind] = encoded;
        this.#responseCache.addBytes(key, encoded.length);
      }
      const send = (atMs: number): void =>
        this.#responseSender.send(call.requester, encoded, relayFactor, atMs);
      this.#sendWithinLimits(call, encoded, this.#delayed(send, waitMs), nowMs);
    };
  }

  /** An ack and its answer get the same random number, so that the ack leaves first. */
  #drawJitter(message: QueryMessage, deadlineMs: number): Jitter {
    const context = this.#context;
    if (!reachesMany(message) || message.sourceNode === context.name) return () => 0;
    const count = context.registry.presentCount;
    const copyCount = count > JITTER_THRESHOLD_MEMBERS ? count * (1 + message.relayFactor) : count;
    let drawn: number | undefined;
    const random = (): number => (drawn ??= context.random());
    return (nowMs) => clusterJitterMs(copyCount, random, MAX_JITTER_SHARE * (deadlineMs - nowMs));
  }

  #delayed(send: (nowMs: number) => void, waitMs: Jitter): (nowMs: number) => void {
    return (nowMs) => this.#context.replies.add(send, waitMs(nowMs), nowMs);
  }

  /**
   * An answer is *long* if only a direct query allows it. It goes only to a living member, since the address in a query
   * may be a victim's. An asker that is refused asks again, and may be known by then.
   *
   * @returns whether the answer is sent, now or later.
   */
  #sendWithinLimits(
    { requester, deadlineMs, isBuiltIn }: ResponseTarget,
    encoded: Uint8Array,
    send: (nowMs: number) => void,
    nowMs: number,
  ): boolean {
    const context = this.#context;
    const isLong =
      encoded.length > context.options.queryResponseSizeLimit && !fitsDatagram(context, encoded);
    const refuse = (message: string): false => {
      context.report({ kind: "answer-failed", query: "", asker: requester.endpoint, message });
      return false;
    };
    if (isLong && !this.#responseSender.isAlive(requester)) {
      return refuse("a large response can only be sent to a live member");
    }
    if (isLong && isBuiltIn && requester.name !== context.name) {
      const isTaken = this.#largeResponses.offer(
        requester.name,
        { encoded, deadlineMs, send },
        nowMs,
      );
      return isTaken || refuse("too many large responses are queued");
    }
    send(nowMs);
    return true;
  }

  /** Reads the tags from SWIM's metadata, so that a changed tag counts at once. */
  #matchesFilters(message: QueryMessage, nowMs: number): boolean {
    if (message.filters === undefined) return true;
    const { name, registry, options } = this.#context;
    const tags = registry.find(name)?.member.tags ?? decodeTags(options.swim.meta);
    const report = (problem: string): void =>
      this.#context.report({
        kind: "query-filter-unreadable",
        query: message.name,
        message: problem,
      });
    try {
      const pay = chargeTo(this.#budget, nowMs);
      return this.#matcher.matches(message.filters, name, tags, report, pay);
    } catch (error) {
      if (!(error instanceof FilterBudgetExhausted)) throw error;
      // Without an ack the asker sees this member as missing, and asks it again.
      setBounded(this.#undecided, keyOf(message), true, UNDECIDED_LIMIT);
      report("query ignored: the filters of recent queries were too expensive to evaluate");
      return false;
    }
  }

  #retransmitResponse(message: QueryMessage, key: string, nowMs: number): void {
    const kept = this.#responseCache.find(key, nowMs);
    // The asker of a direct query asks for relays when the direct path has brought no answer.
    const way = isDirect(message) && message.relayFactor > 0 ? "relayed" : "direct";
    if (kept === undefined || kept.retransmitsLeft[way] === 0) return;
    const { requester, deadlineMs } = kept.call;
    const waitMs = this.#drawJitter(message, deadlineMs);
    const ways = (message.flags & QueryFlag.notLast) === 0 ? "both" : "one";
    const ack = (message.flags & QueryFlag.ack) === 0 ? undefined : kept.ack;
    // The answer goes to the asker of the first copy, whatever address this copy contains.
    let isSent = false;
    for (const encoded of [ack, kept.answer]) {
      if (encoded === undefined) continue;
      const send = this.#delayed(
        (atMs) => this.#responseSender.retransmit(requester, encoded, atMs, ways),
        waitMs,
      );
      if (way === "relayed")
        this.#responseSender.relay(requester, encoded, RESPONSE_RELAY_COUNT, nowMs);
      if (way === "relayed" || this.#sendWithinLimits(kept.call, encoded, send, nowMs))
        isSent = true;
    }
    if (!isSent) return;
    kept.retransmitsLeft[way] -= 1;
    this.#context.report({ kind: "answer-repeated", id: message.id });
  }
}

/** Whether many members may have this message. A query has room for the names of only a few. */
function reachesMany({ filters = [], flags }: QueryMessage): boolean {
  if ((flags & QueryFlag.noBroadcast) !== 0) return (flags & QueryFlag.askedMany) !== 0;
  return filters.every((filter) => filter[0] !== NAMES_FILTER);
}

/** Each asker counts its direct queries for itself. */
function keyOf(message: QueryMessage): string {
  if (!isDirect(message)) return `${message.lamportTime}:${message.id}`;
  if (message.serial !== undefined) return `${message.serial.run}/${message.serial.number}`;
  return `${message.address?.subarray(0, 16).join(".")} ${message.port} ${message.id}`;
}
