/**
 * The statistics of a member, as the reference shows them.
 *
 * Source: Serf specification §16 rule 7.
 */
import type { CoordinateExchange } from "./coordinate-exchange.ts";
import type { SerfContext } from "./serf-context.ts";

/** The same keys and text values as the reference. */
export function serfStatistics(
  context: SerfContext,
  coordinates: CoordinateExchange | undefined,
): Readonly<Record<string, string>> {
  const { registry, swim, clocks, queues } = context;
  const isEncrypted = swim.keyring !== undefined && !swim.keyring.isEmpty;
  const statistics: Record<string, string> = {
    members: String(registry.size),
    failed: String(registry.failed.size),
    left: String(registry.left.size),
    health_score: String(swim.healthScore),
    member_time: String(clocks.member.time),
    event_time: String(clocks.event.time),
    query_time: String(clocks.query.time),
    intent_queue: String(queues.depth("intent")),
    event_queue: String(queues.depth("event")),
    query_queue: String(queues.depth("query")),
    encrypted: String(isEncrypted),
  };
  if (coordinates !== undefined) statistics["coordinate_resets"] = String(coordinates.resetCount);
  return statistics;
}
