/**
 * Sends a query that names a few members straight to them, so that it costs the others nothing.
 *
 * Only its two ends see such a query. If it advanced their query clocks, they would soon take everybody
 * else's queries for too old. So it carries the next Lamport time without using it up, and our members
 * tell direct queries apart by their serial (`direct-query-dedup.ts`).
 *
 * Gossip finds a way around a broken path, and so must this query. If the first datagrams bring no answer, it also
 * goes over TCP, and through other members.
 *
 * Members of the reference answer it like any query that is not to be passed on.
 *
 * Deviation: the reference gossips every query to all members.
 */
import type { Timer } from "@x/swim/core/internal";
import { randomId } from "../core/random-id.ts";
import type { RegistryEntry } from "../members/member-registry.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { clusterJitterMs } from "@x/swim/core/internal";
import { QueryFlag, type QueryMessage } from "../wire/message.ts";
import { SEQUENCE_SPAN, type EventId } from "../wire/session-codec.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import { hasFullyResponded, type OutstandingQuery } from "./outstanding-query.ts";
import type { QueryParameters } from "./query-parameters.ts";
import { pickRandomRelays, relayMessage } from "./relays.ts";
import { retransmissionTo } from "./retransmission.ts";
import { fitsDatagram, type SendOptions, sendToMember } from "./send-to-member.ts";

/** A query that names more members is gossiped. */
export const DIRECT_MEMBER_LIMIT = 8;

/** Both bits of a direct query. */
export const DIRECT_FLAGS: number = QueryFlag.noBroadcast | QueryFlag.direct;

/** After this many gossip intervals the repeats also go over TCP and through relays. */
const FALLBACK_STEP = 4;
/** How many members pass on each such repeat: as many as a probe asks. They are drawn anew each time. */
const RELAY_COUNT = 3;
/** How many members pass on its answer. */
export const RESPONSE_RELAY_COUNT = 2;
/** Repeats are never further apart, so that a member which has restarted gets the query soon. */
const MAX_BACKOFF_STEPS = 16;

/** The shortest time between two steps of the clock for members of the reference. */
const CLOCK_STEP_MS = 10_000;

/** Whether a query has gone straight to the members that it names. */
export function isDirect({ flags }: Pick<QueryMessage, "flags">): boolean {
  return (flags & DIRECT_FLAGS) === DIRECT_FLAGS;
}

/** A caller that asks for relays distrusts the direct path, so its query is gossiped. */
export function targetsFewMembers({
  filterNodes = [],
  relayFactor = 0,
  probe,
  staysDirect = false,
}: QueryParameters): boolean {
  const isFew = filterNodes.length > 0 && filterNodes.length <= DIRECT_MEMBER_LIMIT;
  return isFew && (relayFactor === 0 || staysDirect) && probe === undefined;
}

/** Whether this member is in the cluster, and so can answer. */
export function isPresent(entry: RegistryEntry | undefined): entry is RegistryEntry {
  return entry?.status === "alive" || entry?.status === "leaving";
}

/** What the asker of direct queries remembers. */
export class DirectQueries {
  readonly #context: SerfContext;
  #clockStep: Timer | undefined;
  #nextStepMs = -Infinity;
  #sequenceId: EventId | undefined;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** The serial of the next direct query. These have a run of their own, apart from that of the events. */
  nextSequenceId(): EventId {
    const context = this.#context;
    const { number = SEQUENCE_SPAN, run = 0 } = this.#sequenceId ?? {};
    return (this.#sequenceId =
      number + 1 < SEQUENCE_SPAN
        ? { run, number: number + 1 }
        : { run: randomId(context.name, () => context.random()), number: 1 });
  }

  /** Whether a query goes straight to its members. Gossip is better if this member cannot reach one of them. */
  shouldSendDirectly(parameters: QueryParameters): boolean {
    const isReached = (name: string): boolean => isPresent(this.#context.registry.find(name));
    return targetsFewMembers(parameters) && (parameters.filterNodes ?? []).every(isReached);
  }

  /**
   * No gossip makes up for a lost datagram, so the query is repeated soon: after 1, 2, 4, 8, 16, 32, 48, … gossip intervals.
   *
   * @param end - called if every member that has not answered is gone.
   */
  send(
    query: OutstandingQuery,
    { names, encoded }: { readonly names: Iterable<string>; readonly encoded: Uint8Array },
    nowMs: number,
    end: () => void,
  ): void {
    const context = this.#context;
    const { options, registry, timers } = context;
    for (const name of names) this.#transmit(name, encoded, { path: "any", nowMs });
    const stepMs = Math.min(
      options.swim.gossipIntervalMs || Infinity,
      (query.deadlineMs - nowMs) / 5,
    );
    let steps = 0;
    // Others may have asked the same member in the same moment. Their repeats must not come together too.
    const earlierMs = clusterJitterMs(registry.presentCount, () => context.random(), stepMs / 2);
    const timer = timers.set(nowMs + stepMs - earlierMs, (atMs) => {
      const silent = [...query.expected].filter(
        (name) => !hasFullyResponded(query, name) && isPresent(registry.find(name)),
      );
      if (silent.length === 0)
        return query.endsEarly && query.expected.size > 0 ? end() : undefined;
      steps += 1;
      timers.move(timer, atMs + stepMs);
      const isDue = Number.isInteger(Math.log2(steps)) || steps % MAX_BACKOFF_STEPS === 0;
      if (!isDue || options.reaskMemberLimit === 0) return;
      for (const name of silent) {
        const copy = retransmissionTo(name, query);
        const bytes = copy === query.message ? encoded : encodeSerfMessage(copy);
        // A copy that still waits for its connection is obsolete once the member acks.
        const hadAcked = query.acked.has(name);
        const isWanted = (): boolean => !query.isEnded && query.acked.has(name) === hadAcked;
        this.#transmit(name, bytes, { path: "any", nowMs: atMs, isWanted });
        if (steps < FALLBACK_STEP || !fitsDatagram(context, bytes)) continue;
        this.#transmit(name, bytes, { path: "stream", nowMs: atMs, isWanted });
        this.#relay(name, copy, atMs);
      }
      context.report({
        kind: "query-reasked",
        name: query.message.name,
        memberCount: silent.length,
      });
    });
    query.timers.push(timer);
  }

  /**
   * A member of the reference has used this time up, and will refuse it after a restart from its snapshot.
   * So this member goes on to the next time too, but so rarely that push/pulls keep everybody else in step.
   */
  noteUsedTime(lamportTime: LamportTime, nowMs: number): void {
    const { clocks, timers } = this.#context;
    if (lamportTime < clocks.query.time || this.#clockStep?.isWaiting === true) return;
    this.#clockStep = timers.set(Math.max(nowMs, this.#nextStepMs), (atMs) => {
      clocks.query.increment();
      this.#nextStepMs = atMs + CLOCK_STEP_MS;
    });
  }

  /** The copy has the serial of the query, so it does not run twice. */
  #relay(name: string, message: QueryMessage, nowMs: number): void {
    const context = this.#context;
    const member = context.registry.find(name)?.swimMember;
    if (member === undefined || name === context.name) return;
    const relay = relayMessage(
      { name, address: member.addressBytes, endpoint: member.endpoint },
      encodeSerfMessage({ ...message, relayFactor: RESPONSE_RELAY_COUNT }),
    );
    for (const responseSender of pickRandomRelays(context, name, RELAY_COUNT)) {
      sendToMember(context, responseSender, relay, { path: "any", nowMs, failed: () => {} });
    }
  }

  #transmit(name: string, encoded: Uint8Array, sending: Omit<SendOptions, "failed">): void {
    const endpoint = this.#context.registry.find(name)?.swimMember.endpoint;
    if (endpoint === undefined || name === this.#context.name) return;
    // A failure shows as a missing answer.
    sendToMember(this.#context, { name, endpoint }, encoded, { ...sending, failed: () => {} });
  }
}
