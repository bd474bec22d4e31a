/** A query of this member that waits for answers, and who has sent what. */
import type { Timer } from "@x/swim/core/internal";
import type { QueryMessage } from "../wire/message.ts";

/** This query has no answers, only acks. */
export const PING_QUERY = "_serf_ping";

/** Why a query has ended. `all-answered` also ends a direct query whose silent members are all gone. */
export type QueryEnd = "deadline" | "all-answered" | "closed" | "shut-down";

/** Receives the answers to a query. It is called inside the core and must not throw. */
export interface QueryListener {
  handleAck?(from: string): void;
  handleResponse?(from: string, payload: Uint8Array): void;
  handleEnd?(reason: QueryEnd): void;
}

/** `message` and `expected` are final only when the query has been sent. */
export interface OutstandingQuery {
  message: QueryMessage;
  expected: ReadonlySet<string>;
  readonly deadlineMs: number;
  readonly acked: Set<string>;
  readonly answered: Set<string>;
  /** Total bytes of the accepted answers and of their senders' names. */
  answerBytes: number;
  readonly listener: QueryListener;
  readonly endsEarly: boolean;
  /** Whether the caller asked for acks. A query that `runsOnce` may request them on the wire anyway. */
  readonly wantsAcks: boolean;
  /** Whether retransmissions must not run the query on a restarted member (`retransmission.ts`). */
  readonly runsOnce: boolean;
  readonly wantsFailures: boolean;
  isEnded: boolean;
  /** They are cancelled at its end. */
  readonly timers: Timer[];
}

/** Whether this member has sent everything that is expected of it. */
export function hasFullyResponded(query: OutstandingQuery, name: string): boolean {
  if (query.wantsAcks && !query.acked.has(name)) return false;
  return query.message.name === PING_QUERY || query.answered.has(name);
}

/** Never true if no members are expected: members unknown here may still answer. */
export function isComplete(query: OutstandingQuery): boolean {
  const { expected, acked, answered } = query;
  if (expected.size === 0) return false;
  // Comparing the counts first avoids a search through a large cluster at every answer.
  if (query.wantsAcks && acked.size < expected.size) return false;
  if (query.message.name !== PING_QUERY && answered.size < expected.size) return false;
  for (const name of expected) if (!hasFullyResponded(query, name)) return false;
  return true;
}
