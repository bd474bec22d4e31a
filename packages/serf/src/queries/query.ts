/**
 * Sends queries to the cluster, and collects the answers.
 *
 * Some features go beyond the reference, without a change on the wire. A query knows which members
 * should answer, ends as soon as all have answered, names the missing ones, and asks them again
 * directly after a part of the timeout. A member that has received the query before ignores the
 * copy (same time, same number), or sends its lost answer again (`query-responder.ts`).
 *
 * A query that names a few members is not gossiped at all (`direct-query.ts`).
 *
 * Deviation: answers are matched by time *and* number. In the reference, two queries with the same
 * time overwrite each other.
 *
 * Source: Serf specification §10.1, §10.5; its weaknesses 16 to 18.
 */
import type { Timer } from "@x/swim";
import { retransmitLimit } from "@x/gossip-broadcast";
import { SerfError } from "../errors.ts";
import {
  argumentKinds,
  checkArgument,
  payloadBytes,
  plainTags,
  type Payload,
} from "../core/arguments.ts";
import { ownedBytes } from "../core/owned-bytes.ts";
import {
  DIRECT_FLAGS,
  DirectQueries,
  isDirect,
  isPresent,
  QUERY_ID_LIMIT,
} from "./direct-query.ts";
import { FilterBudget, FilterBudgetSpent } from "./filter-budget.ts";
import { sendProbe } from "./path-probe.ts";
import { QueryFilterMatcher } from "./query-filter.ts";
import { checkParameters, nanoseconds, type QueryParameters } from "./query-parameters.ts";
import { fitsDatagram } from "./send-to-member.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { SerfReport } from "../serf-report.ts";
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

/** This query has no answers, only acks. */
const PING_QUERY = "_serf_ping";

/** The member that this query is about does not answer it. */
const CONFLICT_QUERY = "_serf_conflict";

/** Why a query has ended. `all-answered` also ends a direct query whose silent members are all gone. */
export type QueryEnd = "deadline" | "all-answered" | "closed" | "shut-down";

/** Receives the answers. It is called inside the core and must not throw. */
export interface QueryListener {
  handleAck?(from: string): void;
  handleResponse?(from: string, payload: Uint8Array): void;
  handleEnd?(reason: QueryEnd): void;
}

/** A running query. */
export interface QueryHandle {
  readonly id: number;
  readonly lamportTime: LamportTime;
  readonly deadlineMs: number;
  /**
   * Alive members that pass the filters, as far as this member knew when it asked. Empty if finding
   * them is too much work; that is reported, and the query then waits for its deadline.
   */
  readonly expected: readonly string[];
  /** Expected members whose ack is missing, or, if no acks are wanted, their answer. */
  missing(): readonly string[];
  /** Ends the query. Later answers are dropped. */
  close(): void;
}

/** Handles a query on the member that sends it, like one from another member. */
export type LocalDelivery = (message: QueryMessage, encoded: Uint8Array, nowMs: number) => void;

interface OutstandingQuery {
  readonly message: QueryMessage;
  readonly deadlineMs: number;
  readonly expected: ReadonlySet<string>;
  readonly acked: Set<string>;
  readonly answered: Set<string>;
  /** Total bytes of the accepted answers and of their senders' names. */
  answerBytes: number;
  readonly listener: QueryListener;
  readonly endsEarly: boolean;
  readonly timers: Timer[];
}

/** Answers accepted beyond two for each known member, since some members may be unknown here. */
const UNKNOWN_ANSWER_ALLOWANCE = 32;

/** The most work for finding the members that pass a query's filters: half a second at worst. */
const EXPECTED_WORK_LIMIT = 6_000_000;

const NO_PAYLOAD = new Uint8Array(0);

/** The running queries of this member. */
export class Queries {
  readonly #context: SerfContext;
  readonly #deliverLocally: LocalDelivery;
  readonly #direct: DirectQueries;
  readonly #matcher = new QueryFilterMatcher();
  readonly #outstanding = new Map<string, OutstandingQuery>();

  constructor(context: SerfContext, deliverLocally: LocalDelivery) {
    this.#context = context;
    this.#deliverLocally = deliverLocally;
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
      throw new SerfError("not-alive", "query after shutdown: start a new member");
    }
    if (options.protocolVersion < QUERY_PROTOCOL_MIN) {
      throw new SerfError("query-unsupported", "Feature not supported");
    }
    if (this.#outstanding.size >= options.outstandingQueryLimit) {
      throw new SerfError(
        "query-limit",
        `${this.#outstanding.size} queries are waiting for answers: wait or raise outstandingQueryLimit`,
      );
    }
    checkArgument("name of the query", name, argumentKinds.text);
    checkParameters(parameters);
    const message = this.#message(name, payloadBytes(payload), parameters);
    const encoded = encodeSerfMessage(message);
    this.#checkSize(message, encoded.length);
    const query = this.#register(message, parameters, listener, nowMs);
    if (isDirect(message)) this.#sendDirect(query, new Set(parameters.filterNodes), encoded, nowMs);
    else this.#deliverLocally(message, encoded, nowMs);
    if (parameters.probe !== undefined) {
      const answered = (answer: QueryResponseMessage): void =>
        this.handleResponse(answer, this.#context.nowMs);
      sendProbe(this.#context, parameters.probe, message, answered, nowMs);
    }
    return this.#handle(query);
  }

  /** Called for every received ack or answer. */
  handleResponse(message: QueryResponseMessage, nowMs: number): void {
    const query = this.#outstanding.get(keyOf(message));
    if (query === undefined) return this.#drop(message, "unknown-query");
    // The timer may be late.
    if (nowMs > query.deadlineMs) return this.#end(query, "deadline");
    if (isDirect(query.message) && (message.flags & QueryResponseFlag.direct) === 0) {
      this.#direct.noteUsedTime(message.lamportTime, nowMs);
    }
    const isAck = (message.flags & QueryResponseFlag.ack) !== 0;
    if (isAck && (query.message.flags & QueryFlag.ack) === 0) {
      return this.#drop(message, "ack-unwanted");
    }
    const seen = isAck ? query.acked : query.answered;
    if (seen.has(message.from)) {
      return this.#drop(message, isAck ? "duplicate-ack" : "duplicate-response");
    }
    if (seen.size >= 2 * this.#context.registry.size + UNKNOWN_ANSWER_ALLOWANCE) {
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
      const payload = message.payload === undefined ? NO_PAYLOAD : ownedBytes(message.payload);
      query.listener.handleResponse?.(message.from, payload);
    }
    if (query.endsEarly && isComplete(query)) this.#end(query, "all-answered");
  }

  /** On shutdown: no more answers can arrive. */
  endAll(): void {
    for (const query of this.#outstanding.values()) this.#end(query, "shut-down");
  }

  #message(
    name: string,
    payload: Uint8Array | undefined,
    parameters: QueryParameters,
  ): QueryMessage {
    const { relayFactor = 0, filterNodes, filterTags } = parameters;
    const timeoutMs = parameters.timeoutMs || this.defaultTimeoutMs();
    const { swim, clocks } = this.#context;
    const { addressBytes, endpoint } = swim.localMember;
    const goesDirect = this.#direct.suits(parameters);
    return {
      kind: "query",
      lamportTime: clocks.query.time,
      id: goesDirect ? this.#direct.nextId() : Math.floor(this.#context.random() * QUERY_ID_LIMIT),
      address: addressBytes,
      port: endpoint.port,
      sourceNode: this.#context.name,
      filters: encodeFilters({
        nodes: filterNodes,
        tags: filterTags && plainTags("filterTags", filterTags),
      }),
      flags:
        (parameters.ack === true ? QueryFlag.ack : 0) |
        (goesDirect ? DIRECT_FLAGS : 0) |
        (parameters.probe === undefined ? 0 : QueryFlag.noBroadcast),
      relayFactor,
      timeoutNs: nanoseconds(timeoutMs),
      name,
      payload: payload && new Uint8Array(payload),
    };
  }

  #checkSize(message: QueryMessage, bytes: number): void {
    const { options, queues } = this.#context;
    const bytesLimit = isDirect(message) ? DIRECT_BYTES_LIMIT : options.querySizeLimit;
    if (bytes > bytesLimit) throw tooLarge(`query exceeds limit of ${bytesLimit} bytes`);
    // Deviation: the reference accepts a query that fits into no packet, and never sends it.
    if (!isDirect(message) && bytes > queues.payloadBytesLimit) {
      throw tooLarge(
        `query of ${bytes} bytes does not fit into a packet: at most ${queues.payloadBytesLimit} bytes do`,
      );
    }
  }

  /**
   * No gossip makes up for a lost datagram, so the query is repeated soon: after 1, 2, 4, 8, … gossip
   * intervals, and the third time over TCP as well.
   */
  #sendDirect(
    query: OutstandingQuery,
    names: ReadonlySet<string>,
    encoded: Uint8Array,
    nowMs: number,
  ): void {
    const { name, options, registry, timers } = this.#context;
    if (names.has(name)) this.#deliverLocally(query.message, encoded, nowMs);
    this.#direct.send(names, encoded, "any", nowMs);
    const stepMs = Math.min(
      options.swim.gossipIntervalMs || Infinity,
      (query.deadlineMs - nowMs) / 5,
    );
    let steps = 0;
    const timer = timers.set(nowMs + stepMs, (atMs) => {
      const silent = [...query.expected].filter(
        (member) => !hasDone(query, member) && isPresent(registry.find(member)),
      );
      if (silent.length === 0) {
        if (query.endsEarly && query.expected.size > 0) this.#end(query, "all-answered");
        return;
      }
      steps += 1;
      timers.move(timer, atMs + stepMs);
      if (!Number.isInteger(Math.log2(steps)) || options.reaskMemberLimit === 0) return;
      this.#direct.send(silent, encoded, "any", atMs);
      if (steps === 4 && fitsDatagram(this.#context, encoded)) {
        this.#direct.send(silent, encoded, "stream", atMs);
      }
      this.#reportReask(query, silent.length);
    });
    query.timers.push(timer);
  }

  #register(
    message: QueryMessage,
    parameters: QueryParameters,
    listener: QueryListener,
    nowMs: number,
  ): OutstandingQuery {
    const { timers, options } = this.#context;
    const timeoutMs = Number(message.timeoutNs) / 1_000_000;
    const query: OutstandingQuery = {
      message,
      deadlineMs: nowMs + timeoutMs,
      expected: this.#expected(message.name, parameters),
      acked: new Set(),
      answered: new Set(),
      answerBytes: 0,
      listener,
      endsEarly: parameters.endEarly !== false,
      timers: [],
    };
    query.timers.push(timers.set(query.deadlineMs, () => this.#end(query, "deadline")));
    if (options.reaskMemberLimit > 0 && (message.flags & QueryFlag.noBroadcast) === 0) {
      for (const part of options.reaskAt) {
        const reask = (atMs: number): void => this.#reask(query, atMs);
        query.timers.push(timers.set(nowMs + part * timeoutMs, reask));
      }
    }
    this.#outstanding.set(keyOf(message), query);
    return query;
  }

  #expected(query: string, parameters: QueryParameters): ReadonlySet<string> {
    if (parameters.probe !== undefined) return new Set(parameters.probe.names);
    try {
      return this.#passing(query, parameters, new FilterBudget(EXPECTED_WORK_LIMIT));
    } catch (error) {
      if (!(error instanceof FilterBudgetSpent)) throw error;
      const message = "query filters need too much work to tell which members should answer";
      this.#context.report({ kind: "query-filter-unreadable", query, message });
      return new Set();
    }
  }

  #passing(queryName: string, parameters: QueryParameters, budget: FilterBudget): Set<string> {
    const { registry, name: self } = this.#context;
    const { filterNodes, filterTags } = parameters;
    const filters = filterTags === undefined ? undefined : encodeFilters({ tags: filterTags });
    // If a filter lists names, only those members are checked instead of all.
    const candidates =
      filterNodes === undefined || filterNodes.length === 0
        ? registry.entries()
        : filterNodes.map((name) => registry.find(name));
    const expected = new Set<string>();
    for (const entry of candidates) {
      if (!isPresent(entry)) continue;
      // The member that this query is about does not answer it.
      if (queryName === CONFLICT_QUERY && entry.name === self) continue;
      const { name, member } = entry;
      if (this.#matcher.matches(filters, name, member.tags, undefined, budget)) expected.add(name);
    }
    return expected;
  }

  /**
   * Sends the query again, directly to members whose ack or answer is missing.
   *
   * Members that have acked may only lack a handler. They come last, and are not asked for another ack.
   */
  #reask(query: OutstandingQuery, nowMs: number): void {
    const { swim, options, name, registry } = this.#context;
    if (isProbablyUnhandled(query)) return;
    const { acked, expected, message } = query;
    const silent = [...expected]
      .filter((candidate) => candidate !== name && !hasDone(query, candidate))
      .flatMap((candidate) => registry.find(candidate) ?? [])
      .filter(({ status }) => status === "alive")
      .toSorted((a, b) => Number(acked.has(a.name)) - Number(acked.has(b.name)))
      .slice(0, options.reaskMemberLimit);
    if (silent.length === 0) return;
    const copy = encodeSerfMessage({ ...message, flags: message.flags | QueryFlag.noBroadcast });
    const withoutAck = encodeSerfMessage({ ...message, flags: QueryFlag.noBroadcast });
    for (const { name: target, swimMember } of silent) {
      const recipient = { name: target, endpoint: swimMember.endpoint };
      swim.sendBestEffort(recipient, acked.has(target) ? withoutAck : copy, nowMs);
    }
    this.#reportReask(query, silent.length);
  }

  #reportReask({ message }: OutstandingQuery, memberCount: number): void {
    this.#context.report({ kind: "query-reasked", name: message.name, memberCount });
  }

  #handle(query: OutstandingQuery): QueryHandle {
    return {
      id: query.message.id,
      lamportTime: query.message.lamportTime,
      deadlineMs: query.deadlineMs,
      expected: [...query.expected],
      missing: () => {
        const seen = wantsAcks(query) ? query.acked : query.answered;
        return [...query.expected].filter((name) => !seen.has(name));
      },
      close: () => this.#end(query, "closed"),
    };
  }

  #end(query: OutstandingQuery, reason: QueryEnd): void {
    const key = keyOf(query.message);
    if (this.#outstanding.get(key) !== query) return;
    this.#outstanding.delete(key);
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

function keyOf(message: { readonly lamportTime: LamportTime; readonly id: number }): string {
  return `${message.lamportTime}:${message.id}`;
}

function wantsAcks(query: OutstandingQuery): boolean {
  return (query.message.flags & QueryFlag.ack) !== 0;
}

/** Whether this member has sent everything that is expected of it. */
function hasDone(query: OutstandingQuery, name: string): boolean {
  if (wantsAcks(query) && !query.acked.has(name)) return false;
  return query.message.name === PING_QUERY || query.answered.has(name);
}

/**
 * Without acks, a lost answer looks like a member that has no answer. If most of many members are
 * silent, they have no handler for this query, and asking them all again would double the traffic.
 */
function isProbablyUnhandled(query: OutstandingQuery): boolean {
  const { expected, answered } = query;
  return !wantsAcks(query) && expected.size > 8 && answered.size * 2 < expected.size;
}

/** Never true if no members are expected: members unknown here may still answer. */
function isComplete(query: OutstandingQuery): boolean {
  const { expected, acked, answered } = query;
  if (expected.size === 0) return false;
  // Comparing the counts first avoids a search through a large cluster at every answer.
  if (wantsAcks(query) && acked.size < expected.size) return false;
  if (query.message.name !== PING_QUERY && answered.size < expected.size) return false;
  for (const name of expected) if (!hasDone(query, name)) return false;
  return true;
}

function tooLarge(message: string): SerfError {
  return new SerfError("query-too-large", message);
}
