/**
 * Keeps this member's IPv4 address in the form that the cluster has for it: 4 bytes, or 16.
 *
 * Members of the reference compare raw bytes, and keep the form that they heard first. If an earlier program
 * under our name used the other form, they would answer our pings and refuse all our claims.
 *
 * Deviation: the reference's form depends only on its settings.
 */
import type { Membership } from "../claims/membership.ts";
import type { CoreContext } from "../core-context.ts";
import { WireState, type PushPullNode } from "../wire/index.ts";
import { sameAddress } from "../wire/ip.ts";

/** Announces this member again if another member's state has its address in the other form. */
export function adoptIpv4Encoding(
  { options, table }: CoreContext,
  membership: Membership,
  state: readonly PushPullNode[],
  nowMs: number,
): void {
  const known = state.find(({ name }) => name === options.name);
  const row = table.find(options.name);
  if (known === undefined || row === undefined || membership.isLeaving) return;
  const { address, meta } = table.record(row);
  if (known.address.length === address.length || !sameAddress(known.address, address)) return;
  // A dead record is soon forgotten. It is no reason to leave a form that others have accepted.
  const isGone = known.state === WireState.dead || known.state === WireState.left;
  if (isGone && table.size > 1) return;
  membership.announceSelf(meta, nowMs, undefined, known.address);
}
