/**
 * Sends a gossiped query again, directly to the members whose ack or answer is missing.
 *
 * A member that has received the query before ignores the copy (same time, same number), or sends its lost
 * answer again (`query-responder.ts`).
 */
import type { SerfContext } from "../serf-context.ts";
import { QueryFlag } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import { hasDone, type OutstandingQuery, wantsAcks } from "./outstanding-query.ts";

/** Sets the timers for a query that is sent now. */
export function planReasks(context: SerfContext, query: OutstandingQuery, nowMs: number): void {
  const { options, timers } = context;
  if (options.reaskMemberLimit === 0) return;
  for (const part of options.reaskAt) {
    const dueMs = nowMs + part * (query.deadlineMs - nowMs);
    query.timers.push(timers.set(dueMs, (atMs) => reask(context, query, atMs)));
  }
}

/** Members that have acked may only lack a handler. They come last, and are not asked for another ack. */
function reask(context: SerfContext, query: OutstandingQuery, nowMs: number): void {
  const { swim, options, name, registry } = context;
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
  context.report({ kind: "query-reasked", name: message.name, memberCount: silent.length });
}

/**
 * Without acks, a lost answer looks like a member that has no answer. If most of many members are
 * silent, they have no handler for this query, and asking them all again would double the traffic.
 */
function isProbablyUnhandled(query: OutstandingQuery): boolean {
  const { expected, answered } = query;
  return !wantsAcks(query) && expected.size > 8 && answered.size * 2 < expected.size;
}
