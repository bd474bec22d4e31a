/**
 * Sends queries to the cluster, and collects the answers.
 *
 * Some features go beyond the reference, without a change on the wire. A query knows which members
 * should answer, ends as soon as all have answered, names the missing ones, and asks them again
 * (`reask.ts`). A query that names a few members is not gossiped at all (`direct-query.ts`).
 *
 * Deviation: answers are matched by time *and* number. In the reference, two queries with the same
 * time overwrite each other.
 *
 * Source: Serf specification §10.1, §10.5; its weaknesses 16 to 18.
 */
import { retransmitLimit } from "@x/gossip-broadcast";
import { SerfError } from "../errors.ts";
import {
  argumentKinds,
  checkArgument,
  payloadBytes,
  normaliseTags,
  type Payload,
} from "../core/arguments.ts";
import { unshareBytes } from "../core/unshare-bytes.ts";
import { DIRECT_FLAGS, DirectQueries, isDirect, targetsFewMembers } from "./direct-query.ts";
import { ExpectedResponders } from "./expected-responders.ts";
import {
  isComplete,
  type OutstandingQuery,
  type QueryEnd,
  type QueryListener,
} from "./outstanding-query.ts";
import { sendProbe } from "./path-probe.ts";
import {
  checkParameters,
  INTERNAL_QUERY_PREFIX,
  nanoseconds,
  type QueryParameters,
  timeoutMsOf,
} from "./query-parameters.ts";
import { scheduleReasks } from "./reask.ts";
import { runsOnce } from "./retransmission.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { SerfReport } from "../serf-report.ts";
import { isErrorResponse } from "../wire/error-response-marker.ts";
import { encodeFilters } from "../wire/filter-codec.ts";
import {
  DIRECT_BYTES_LIMIT,
  QueryFlag,
  QueryResponseFlag,
  type QueryMessage,
  type QueryResponseMessage,
} from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** The lowest protocol version that may send queries. Source: Serf specification §16 rule 3. */
const QUERY_PROTOCOL_MIN = 4;

/** Numbers of queries are below this, as in the reference. */
const ID_LIMIT = 0x8000_0000;

export type { QueryEnd, QueryListener };

/** A running query. While it waits for the first join, its time and `expected` are not final. */
export interface QueryHandle {
  readonly id: number;
  readonly lamportTime: LamportTime;
  readonly deadlineMs: number;
  /**
   * The live members known to match the filters when the query was sent. If evaluating the filters
   * is too expensive, this is empty, a report is emitted, and the query runs until its deadline.
   */
  readonly expected: readonly string[];
  /** Expected members whose ack is missing, or, if no acks are wanted, their answer. */
  missing(): readonly string[];
  /** Ends the query. Later answers are dropped. */
  close(): void;
}

/** Handles a query on the member that sends it, like one from another member. */
export type LocalDelivery = (message: QueryMessage, encoded: Uint8Array, nowMs: number) => void;

/** Answers accepted beyond two for each known member, since some members may be unknown here. */
const UNKNOWN_RESPONDER_ALLOWANCE = 32;

/**
 * With this many queries outstanding, a new query requests acks only if its caller does. In a burst of
 * queries, the extra acks would crowd responses out of the receive buffer.
 */
const HIDDEN_ACK_QUERY_LIMIT = 64;

const NO_PAYLOAD = new Uint8Array(0);

/** The running queries of this member. */
export class Queries {
  readonly #context: SerfContext;
  readonly #deliverLocally: LocalDelivery;
  readonly #direct: DirectQueries;
  readonly #expected: ExpectedResponders;
  readonly #outstanding = new Map<number, OutstandingQuery>();
  #nextId: number | undefined;

  constructor(context: SerfContext, deliverLocally: LocalDelivery) {
    this.#context = context;
    this.#deliverLocally = deliverLocally;
    this.#expected = new ExpectedResponders(context);
    this.#direct = new DirectQueries(context);
  }

  /** How many queries wait for answers. */
  get outstandingCount(): number {
    return this.#outstanding.size;
  }

  /** Grows with the logarithm of the cluster's size. Source: Serf specification §10.1. */
  defaultTimeoutMs(): number {
    const { options, swim } = this.#context;
    const rounds = retransmitLimit(options.queryTimeoutMultiplier, swim.memberCount);
    return options.swim.gossipIntervalMs * rounds;
  }

  /** @throws {SerfError} as `Serf.query`. @throws {RangeError | TypeError} naming the parameter. */
  ask(
    name: string,
    payload: Payload | undefined,
    parameters: QueryParameters,
    listener: QueryListener,
    nowMs: number,
  ): QueryHandle {
    const { options, state } = this.#context;
    if (state === "shutdown") {
      throw new SerfError("not-alive", "cannot send a query after shutdown: start a new member");
    }
    if (options.protocolVersion < QUERY_PROTOCOL_MIN) {
      throw new SerfError("query-unsupported", "Feature not supported");
    }
    if (this.#outstanding.size >= options.outstandingQueryLimit) {
      throw new SerfError(
        "query-limit",
        `${this.#outstanding.size} queries are waiting for responses: wait or raise outstandingQueryLimit`,
      );
    }
    checkArgument("query name", name, argumentKinds.text);
    checkParameters(parameters);
    const { firstSync } = this.#context;
    const isHeld = nowMs < firstSync.holdsUntilMs && !name.startsWith(INTERNAL_QUERY_PREFIX);
    const mayGoDirect = isHeld
      ? targetsFewMembers(parameters)
      : this.#direct.shouldSendDirectly(parameters);
    const message = this.#buildMessage(
      name,
      payloadBytes(payload),
      parameters,
      mayGoDirect ? DIRECT_FLAGS : 0,
    );
    const encoded = encodeSerfMessage(message);
    const sizeFault = this.#sizeError(message, encoded.length);
    if (sizeFault !== undefined) throw new SerfError("query-too-large", sizeFault);
    const query = this.#register(message, parameters, listener, nowMs);
    if (isHeld) this.#holdUntilFirstSync(query, { ...parameters }, nowMs);
    else this.#send(query, encoded, parameters, nowMs);
    return this.#createHandle(query);
  }

  /** Called for every received ack or answer. */
  handleResponse(message: QueryResponseMessage, nowMs: number): void {
    const query = this.#outstanding.get(message.id);
    if (query?.message.lamportTime !== message.lamportTime)
      return this.#drop(message, "unknown-query");
    // The timer may be late.
    if (nowMs > query.deadlineMs) return this.#end(query, "deadline");
    if (isDirect(query.message) && (message.flags & QueryResponseFlag.direct) === 0) {
      this.#direct.noteUsedTime(message.lamportTime, nowMs);
    }
    const isAck = (message.flags & QueryResponseFlag.ack) !== 0;
    if (isAck && !query.wantsAcks) {
      if (!query.runsOnce) return this.#drop(message, "ack-unwanted");
      // This ack only decides what is retransmitted, so the caller and the metrics never see it.
      if (query.expected.has(message.from)) query.acked.add(message.from);
      return;
    }
    if (!isAck && !query.wantsFailures && isErrorResponse(message.payload ?? NO_PAYLOAD)) {
      return this.#drop(message, "failure-unwanted");
    }
    const seen = isAck ? query.acked : query.answered;
    if (seen.has(message.from)) {
      return this.#drop(message, isAck ? "duplicate-ack" : "duplicate-response");
    }
    if (seen.size >= 2 * this.#context.registry.size + UNKNOWN_RESPONDER_ALLOWANCE) {
      return this.#drop(message, "limit-reached");
    }
    const answerBytes = query.answerBytes + message.from.length + (message.payload?.length ?? 0);
    if (answerBytes > this.#context.options.answerBytesLimit) {
      return this.#drop(message, "limit-reached");
    }
    query.answerBytes = answerBytes;
    seen.add(message.from);
    this.#context.measure(isAck ? "query-ack" : "query-response", 1);
    if (isAck) query.listener.handleAck?.(message.from);
    else {
      const payload = message.payload === undefined ? NO_PAYLOAD : unshareBytes(message.payload);
      query.listener.handleResponse?.(message.from, payload);
    }
    if (query.endsEarly && isComplete(query)) this.#end(query, "all-answered");
  }

  /** On shutdown: no more answers can arrive. */
  endAll(): void {
    for (const query of this.#outstanding.values()) this.#end(query, "shut-down");
  }

  #buildMessage(
    name: string,
    payload: Uint8Array | undefined,
    parameters: QueryParameters,
    flags: number,
  ): QueryMessage {
    const { relayFactor = 0, filterNodes, filterTags } = parameters;
    const timeoutMs = parameters.timeoutMs || this.defaultTimeoutMs();
    const { swim, clocks } = this.#context;
    const { addressBytes, endpoint } = swim.localMember;
    return {
      kind: "query",
      lamportTime: clocks.query.time,
      id: this.#takeId(),
      address: addressBytes,
      port: endpoint.port,
      sourceNode: this.#context.name,
      filters: encodeFilters({
        nodes: filterNodes,
        tags: filterTags && normaliseTags("filterTags", filterTags),
      }),
      flags:
        (this.#requestsAcks(name, parameters) ? QueryFlag.ack : 0) |
        flags |
        (parameters.probe === undefined ? 0 : QueryFlag.noBroadcast),
      relayFactor,
      timeoutNs: nanoseconds(timeoutMs),
      name,
      payload: payload && new Uint8Array(payload),
      serial: isDirect({ flags }) ? this.#direct.nextSequenceId() : undefined,
    };
  }

  /** Retransmission needs acks even if the caller does not (`retransmission.ts`). */
  #requestsAcks(name: string, parameters: QueryParameters): boolean {
    if (parameters.ack === true) return true;
    if (this.#context.options.reaskMemberLimit === 0) return false;
    return runsOnce(name, parameters) && this.#outstanding.size < HIDDEN_ACK_QUERY_LIMIT;
  }

  /** Counts from a random start. Among thousands of direct queries with one time, random numbers would repeat. */
  #takeId(): number {
    const id = this.#nextId ?? Math.floor(this.#context.random() * ID_LIMIT);
    this.#nextId = (id + 1) % ID_LIMIT;
    return id;
  }

  /** @returns why a query of this length cannot be sent. */
  #sizeError(message: QueryMessage, bytes: number): string | undefined {
    const { options, queues } = this.#context;
    const bytesLimit = isDirect(message) ? DIRECT_BYTES_LIMIT : options.querySizeLimit;
    if (bytes > bytesLimit) return `query exceeds limit of ${bytesLimit} bytes`;
    if (isDirect(message) || bytes <= queues.payloadBytesLimit) return undefined;
    // Deviation: the reference accepts a query that fits into no packet, and never sends it.
    return `query of ${bytes} bytes does not fit into a packet: the limit is ${queues.payloadBytesLimit} bytes`;
  }

  /**
   * Before its first join this member knows nobody to ask, and the others would take its time for too old.
   * Half of the timeout is left for the answers, since this member may be the only one.
   *
   * Deviation: the reference sends the query at once, to nobody.
   */
  #holdUntilFirstSync(query: OutstandingQuery, parameters: QueryParameters, askedMs: number): void {
    const { clocks, firstSync } = this.#context;
    const untilMs = Math.min(firstSync.holdsUntilMs, (askedMs + query.deadlineMs) / 2);
    firstSync.wait(untilMs, () => {
      const { message, deadlineMs } = query;
      const { nowMs } = this.#context;
      if (this.#outstanding.get(message.id) !== query || nowMs >= deadlineMs) return;
      query.message = {
        ...message,
        lamportTime: clocks.query.time,
        timeoutNs: nanoseconds(deadlineMs - nowMs),
        ...(!this.#direct.shouldSendDirectly(parameters) && {
          flags: message.flags & ~DIRECT_FLAGS,
          serial: undefined,
        }),
      };
      const encoded = encodeSerfMessage(query.message);
      const bytes = encoded.length;
      if (this.#sizeError(query.message, bytes) === undefined) {
        return this.#send(query, encoded, parameters, nowMs);
      }
      this.#context.report({ kind: "broadcast-too-large", queue: "query", bytes });
      this.#end(query, "closed");
    });
  }

  #send(
    query: OutstandingQuery,
    encoded: Uint8Array,
    parameters: QueryParameters,
    nowMs: number,
  ): void {
    const context = this.#context;
    const { message } = query;
    query.expected = this.#expected.forQuery(message.name, parameters);
    if (isDirect(message)) {
      const names = new Set(parameters.filterNodes);
      if (names.has(context.name)) this.#deliverLocally(message, encoded, nowMs);
      this.#direct.send(query, { names, encoded }, nowMs, () => this.#end(query, "all-answered"));
      return;
    }
    this.#deliverLocally(message, encoded, nowMs);
    if (parameters.probe === undefined) return scheduleReasks(context, query, nowMs);
    const answered = (answer: QueryResponseMessage): void =>
      this.handleResponse(answer, context.nowMs);
    sendProbe(context, parameters.probe, message, answered, nowMs);
  }

  #register(
    message: QueryMessage,
    parameters: QueryParameters,
    listener: QueryListener,
    nowMs: number,
  ): OutstandingQuery {
    const { timers } = this.#context;
    const query: OutstandingQuery = {
      message,
      deadlineMs: nowMs + timeoutMsOf(message),
      expected: new Set(),
      acked: new Set(),
      answered: new Set(),
      answerBytes: 0,
      listener,
      endsEarly: parameters.endEarly !== false,
      wantsAcks: parameters.ack === true,
      runsOnce: runsOnce(message.name, parameters),
      wantsFailures: parameters.wantsFailures === true,
      isEnded: false,
      timers: [],
    };
    query.timers.push(timers.set(query.deadlineMs, () => this.#end(query, "deadline")));
    this.#outstanding.set(message.id, query);
    return query;
  }

  #createHandle(query: OutstandingQuery): QueryHandle {
    return {
      id: query.message.id,
      get lamportTime() {
        return query.message.lamportTime;
      },
      deadlineMs: query.deadlineMs,
      get expected() {
        return [...query.expected];
      },
      missing: () => {
        const seen = query.wantsAcks ? query.acked : query.answered;
        return [...query.expected].filter((name) => !seen.has(name));
      },
      close: () => this.#end(query, "closed"),
    };
  }

  #end(query: OutstandingQuery, reason: QueryEnd): void {
    const { id } = query.message;
    if (this.#outstanding.get(id) !== query) return;
    this.#outstanding.delete(id);
    query.isEnded = true;
    for (const timer of query.timers) this.#context.timers.cancel(timer);
    query.listener.handleEnd?.(reason);
  }

  #drop(
    message: QueryResponseMessage,
    reason: Extract<SerfReport, { kind: "response-dropped" }>["reason"],
  ): void {
    const { from, lamportTime } = message;
    this.#context.report({ kind: "response-dropped", from, lamportTime, reason });
  }
}
