/**
 * Sends a query that names a few members straight to them, so that it costs the others nothing.
 *
 * Only its two ends see such a query. If it advanced their query clocks, they would soon take everybody
 * else's queries for too old. So it carries the next Lamport time without using it up, and our members
 * tell direct queries apart by their asker and number alone.
 *
 * Members of the reference answer it like any query that is not to be passed on.
 *
 * Deviation: the reference gossips every query to all members.
 */
import type { Timer } from "@x/swim";
import type { RegistryEntry } from "../members/member-registry.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { QueryFlag, type QueryMessage } from "../wire/message.ts";
import type { QueryParameters } from "./query-parameters.ts";
import { sendToMember } from "./send-to-member.ts";

/** A query that names more members is gossiped. */
export const DIRECT_MEMBER_LIMIT = 8;

/** Both bits of a direct query. */
export const DIRECT_FLAGS: number = QueryFlag.noBroadcast | QueryFlag.direct;

/** Numbers of queries are below this, as in the reference. */
export const QUERY_ID_LIMIT = 0x8000_0000;

/** The shortest time between two steps of the clock for members of the reference. */
const CLOCK_STEP_MS = 10_000;

/** Whether a query has gone straight to the members that it names. */
export function isDirect({ flags }: Pick<QueryMessage, "flags">): boolean {
  return (flags & DIRECT_FLAGS) === DIRECT_FLAGS;
}

/** Whether this member is in the cluster, and so can answer. */
export function isPresent(entry: RegistryEntry | undefined): entry is RegistryEntry {
  return entry?.status === "alive" || entry?.status === "leaving";
}

/** What the asker of direct queries remembers. */
export class DirectQueries {
  readonly #context: SerfContext;
  #lastId: number | undefined;
  #clockStep: Timer | undefined;
  #nextStepMs = -Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /**
   * Whether a query goes straight to its members. Gossip is better if this member cannot reach one of them,
   * and if the caller asks for relays, since it then distrusts the direct path.
   */
  suits({ filterNodes = [], relayFactor = 0, probe }: QueryParameters): boolean {
    if (filterNodes.length === 0 || filterNodes.length > DIRECT_MEMBER_LIMIT) return false;
    if (relayFactor > 0 || probe !== undefined) return false;
    return filterNodes.every((name) => isPresent(this.#context.registry.find(name)));
  }

  /** Counts from a random start. Among thousands of queries with one time, random numbers would repeat. */
  nextId(): number {
    this.#lastId ??= Math.floor(this.#context.random() * QUERY_ID_LIMIT);
    this.#lastId = (this.#lastId + 1) % QUERY_ID_LIMIT;
    return this.#lastId;
  }

  /** @param path - `stream` also gets through where datagrams do not. */
  send(names: Iterable<string>, encoded: Uint8Array, path: "any" | "stream", nowMs: number): void {
    for (const name of names) {
      const endpoint = this.#context.registry.find(name)?.swimMember.endpoint;
      if (endpoint === undefined || name === this.#context.name) continue;
      // A failure shows as a missing answer.
      sendToMember(this.#context, { name, endpoint }, encoded, { path, nowMs, failed: () => {} });
    }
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
}
