/**
 * The records that one side of a push/pull sends: all that it knows, or only its own.
 *
 * Source: behaviour specification §8; wire specification §11.2.
 */
import type { CoreContext } from "../core-context.ts";
import { WireState, type PushPullMessage, type PushPullNode } from "../wire/index.ts";

/** Collects the records of all rows, or only that of this member. O(n). */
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
 * The records of the answer to a push/pull that another member began. O(n).
 *
 * Besides the table it has a record of each reaped member that the request wrongly calls alive. A member that has
 * restarted finds its own death there, and refutes it. The record says "dead" also of a member that left: others
 * only suspect it then, which does no harm if it has just come back.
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
