/**
 * Sends a gossiped query again, directly to the members whose ack or answer is missing.
 *
 * A member that has received the query before ignores the copy (same time, same number), or sends its lost
 * answer again (`query-responder.ts`). If many are asked, the copy says so. Their answers then wait, as the first
 * ones did, and use TCP only the last time.
 */
import type { RegistryEntry } from "../members/member-registry.ts";
import type { SerfContext } from "../serf-context.ts";
import { JITTER_THRESHOLD_MEMBERS } from "@x/swim/core/internal";
import { QueryFlag } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import { INTERNAL_QUERY_PREFIX } from "./query-parameters.ts";
import { hasFullyResponded, type OutstandingQuery } from "./outstanding-query.ts";
import { retransmissionTo } from "./retransmission.ts";

/** How many members are asked again, to learn whether a query has no handlers or its answers are lost. */
const SAMPLE_COUNT = 4;

/** `reaskMemberLimit` holds for every so many members that should answer. */
const MEMBERS_PER_LIMIT = 256;

/** Sets the timers for a query that is sent now. */
export function scheduleReasks(context: SerfContext, query: OutstandingQuery, nowMs: number): void {
  const { options, timers } = context;
  if (options.reaskMemberLimit === 0) return;
  const sampled: string[] = [];
  const limit = options.reaskMemberLimit * Math.ceil(query.expected.size / MEMBERS_PER_LIMIT);
  for (const part of options.reaskAt) {
    const isLast = options.reaskAt.every((other) => other <= part);
    const dueMs = nowMs + part * (query.deadlineMs - nowMs);
    const timer = timers.set(dueMs, (atMs) => {
      const isLoss = !mayBeUnhandled(query) || sampled.some((name) => query.answered.has(name));
      const silent = silentMembers(context, query);
      const asked = isLoss ? silent : sample(context, silent);
      if (!isLoss) sampled.push(...asked.map(({ name }) => name));
      reask(context, query, { members: asked.slice(0, limit), isLast }, atMs);
    });
    query.timers.push(timer);
  }
}

/**
 * A lost answer looks like a member that has no answer. If most of many members are silent, they may
 * have no handler for this query, and asking them all again would double the traffic. So only a few are asked, until
 * one of these answers. Every member answers an internal query, such as a key operation.
 */
function mayBeUnhandled(query: OutstandingQuery): boolean {
  const { expected, answered, message } = query;
  if (query.wantsAcks || message.name.startsWith(INTERNAL_QUERY_PREFIX)) return false;
  return expected.size > 2 * SAMPLE_COUNT && answered.size * 2 < expected.size;
}

/** Members that have acked may only lack a handler, so they come last. */
function silentMembers(
  { name, registry }: SerfContext,
  query: OutstandingQuery,
): readonly RegistryEntry[] {
  const { acked, expected } = query;
  return [...expected]
    .filter((candidate) => candidate !== name && !hasFullyResponded(query, candidate))
    .flatMap((candidate) => registry.find(candidate) ?? [])
    .filter(({ status }) => status === "alive")
    .toSorted((a, b) => Number(acked.has(a.name)) - Number(acked.has(b.name)));
}

function sample(context: SerfContext, silent: readonly RegistryEntry[]): readonly RegistryEntry[] {
  const left = [...silent];
  const take = (): RegistryEntry[] => left.splice(Math.floor(context.random() * left.length), 1);
  return Array.from({ length: SAMPLE_COUNT }, take).flat();
}

function reask(
  context: SerfContext,
  query: OutstandingQuery,
  { isLast, members }: { readonly members: readonly RegistryEntry[]; readonly isLast: boolean },
  nowMs: number,
): void {
  if (members.length === 0) return;
  const many = QueryFlag.askedMany | (isLast ? 0 : QueryFlag.notLast);
  const flags = QueryFlag.noBroadcast | (members.length > JITTER_THRESHOLD_MEMBERS ? many : 0);
  for (const { name, swimMember } of members) {
    const recipient = { name, endpoint: swimMember.endpoint };
    const copy = retransmissionTo(name, query);
    const encoded = encodeSerfMessage({ ...copy, flags: copy.flags | flags });
    context.swim.sendBestEffort(recipient, encoded, nowMs);
  }
  context.report({ kind: "query-reasked", name: query.message.name, memberCount: members.length });
}
