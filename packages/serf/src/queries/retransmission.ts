/**
 * Builds retransmissions that do not run a query's handler a second time.
 *
 * A member deduplicates queries in memory. If it restarts without a snapshot, for example because
 * the handler upgrades the agent, the new process treats a retransmission as a new query.
 *
 * To prevent this, the requester asks for acks. Once a member has acked or responded,
 * retransmissions to that member omit the payload and carry a node filter that matches only the
 * requester. The effect depends on which process receives such a retransmission:
 *
 * - The process that ran the query detects the duplicate before it applies filters, so it resends
 *   its response.
 * - A restarted process sees a new query. The filter does not match, so it ignores the query.
 *
 * The handler can still run twice if the ack is lost, or if the query was part of a burst and
 * requested no acks (`hidden-ack-limiter.ts`).
 *
 * Deviation: HashiCorp Serf never retransmits a query to a specific member, and requests acks only
 * if the caller does.
 */
import { encodeFilters } from "../wire/filter-codec.ts";
import { QueryFlag, type QueryMessage } from "../wire/message.ts";
import type { OutstandingQuery } from "./outstanding-query.ts";
import { isBuiltInQuery, type QueryParameters } from "./query-parameters.ts";

/**
 * Returns whether the query must not run again on a restarted member. Built-in queries may run
 * again, because they are idempotent and their callers need the restarted member's response.
 */
export function runsOnce(name: string, { rerunsAfterRestart }: QueryParameters): boolean {
  return rerunsAfterRestart !== true && !isBuiltInQuery(name);
}

/** The message to retransmit to a member whose ack or response is missing. */
export function retransmissionTo(member: string, query: OutstandingQuery): QueryMessage {
  const { acked, responded, message } = query;
  if (!acked.has(member) && !responded.has(member)) return message;
  const flags = acked.has(member) ? message.flags & ~QueryFlag.ack : message.flags;
  if (!query.runsOnce) return { ...message, flags };
  const filters = encodeFilters({ nodes: [message.sourceNode] });
  return { ...message, flags, filters, payload: undefined };
}
