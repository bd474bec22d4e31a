/**
 * Builds the member records for push/pull requests and responses.
 *
 * Source: behaviour specification §8; wire specification §11.2.
 */
import type { CoreContext } from "../core-context.ts";
import { WireState, type PushPullMessage, type PushPullNode } from "../wire/index.ts";

/** Returns the records of all members, or only the local record. O(n). */
export function recordsToSend(
  { options, table }: CoreContext,
  scope: "everybody" | "self",
): readonly PushPullNode[] {
  const isOnlySelf = scope === "self";
  const first = isOnlySelf ? (table.find(options.name) ?? 0) : 0;
  const end = isOnlySelf ? Math.min(first + 1, table.size) : table.size;
  const nodes: PushPullNode[] = [];
  for (let row = first; row < end; row += 1) {
    nodes.push(table.record(row).node(table.incarnation(row), WireState[table.state(row)]));
  }
  return nodes;
}

/**
 * Returns the records for a push/pull response. O(n).
 *
 * The request may list a member as alive that we have already reaped. Unless its incarnation is
 * newer than our tombstone, the response lists that member as dead. A restarted member thus learns
 * of its death and can refute it.
 *
 * The response says `dead` even if the reaped member had left, because the member may have just
 * rejoined. The receiver would apply a `left` record immediately. It treats a `dead` record only as
 * a suspicion, which the member can refute.
 */
export function recordsForResponse(
  context: CoreContext,
  request: PushPullMessage,
): readonly PushPullNode[] {
  const { table } = context;
  const records = recordsToSend(context, "everybody");
  if (table.tombstones.size === 0) return records;
  const deaths = request.nodes.flatMap((node) => {
    const incarnation = table.tombstones.incarnation(node.name);
    const isOld = node.state === WireState.alive && node.incarnation <= incarnation;
    const isMissing = isOld && table.find(node.name) === undefined;
    return isMissing ? { ...node, incarnation, state: WireState.dead } : [];
  });
  return deaths.length === 0 ? records : [...records, ...deaths];
}
