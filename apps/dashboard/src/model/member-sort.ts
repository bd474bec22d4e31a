/** Sorts the list of members. */
import { byName, CONDITIONS, type MemberView } from "./member-view.ts";

export type SortKey = "condition" | "name" | "since" | "address" | "rtt";

export interface Order {
  readonly key: SortKey;
  readonly isReversed: boolean;
}

type Compare = (one: MemberView, other: MemberView) => number;

const COMPARE: Readonly<Record<SortKey, Compare>> = {
  condition: (one, other) =>
    CONDITIONS.indexOf(one.condition) - CONDITIONS.indexOf(other.condition),
  // `sortMembers` receives the members in name order, so treating them all as equal keeps that
  // order.
  name: () => 0,
  since: (one, other) => other.sinceMs - one.sinceMs,
  address: (one, other) => byName(one.address, other.address),
  rtt: (one, other) => (one.rttMs ?? Infinity) - (other.rttMs ?? Infinity) || 0,
};

/**
 * Sorts members with a stable sort. The input must already be sorted by name, so that members that
 * compare equal stay in name order.
 */
export function sortMembers(members: readonly MemberView[], order: Order): readonly MemberView[] {
  const compare = COMPARE[order.key];
  if (!order.isReversed) return members.toSorted(compare);
  if (order.key === "name") return members.toReversed();
  return members.toSorted((one, other) => compare(other, one));
}

/**
 * Returns the current members in the order of a previous list of names, so that rows do not move
 * while the user reads them. New members go at the end.
 */
export function inOldOrder(
  members: readonly MemberView[],
  old: readonly string[],
): readonly MemberView[] {
  const remaining = new Map(members.map((member) => [member.name, member]));
  const kept: MemberView[] = [];
  for (const name of old) {
    const member = remaining.get(name);
    if (member === undefined) continue;
    kept.push(member);
    remaining.delete(name);
  }
  return [...kept, ...remaining.values()];
}
