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
  // The input is already sorted by name.
  name: () => 0,
  since: (one, other) => other.sinceMs - one.sinceMs,
  address: (one, other) => byName(one.address, other.address),
  rtt: (one, other) => (one.rttMs ?? Infinity) - (other.rttMs ?? Infinity) || 0,
};

/** Stably sorts members. The input must be sorted by name, which then breaks ties. */
export function sortMembers(members: readonly MemberView[], order: Order): readonly MemberView[] {
  const compare = COMPARE[order.key];
  if (!order.isReversed) return members.toSorted(compare);
  if (order.key === "name") return members.toReversed();
  return members.toSorted((one, other) => compare(other, one));
}

/**
 * The current members in the order of an older list, so that rows do not move while the user reads
 * them. New members are at the end.
 */
export function inOldOrder(
  members: readonly MemberView[],
  old: readonly string[],
): readonly MemberView[] {
  const left = new Map(members.map((member) => [member.name, member]));
  const kept: MemberView[] = [];
  for (const name of old) {
    const member = left.get(name);
    if (member === undefined) continue;
    kept.push(member);
    left.delete(name);
  }
  return [...kept, ...left.values()];
}
