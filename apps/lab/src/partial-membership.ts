/**
 * Partial membership views, which let a browser simulate thousands of members.
 *
 * With full views, simulating 100 failures among 2,000 members would take minutes. Instead, only
 * the observed member has the full list. The rest form small groups that run failure detection
 * internally. Each member also has one peer in another group, so events and queries still spread.
 */

/** Every member has the full member list in clusters up to this size. */
const FULL_VIEW_MEMBERS = 100;
const GROUP_MEMBERS = 24;

export function knowsAll(index: number, memberCount: number): boolean {
  return index === 0 || memberCount <= FULL_VIEW_MEMBERS;
}

/** Returns the indices in a member's view, including itself. The observed member comes first. */
export function knownTo(index: number, memberCount: number): readonly number[] {
  if (knowsAll(index, memberCount)) return Array.from({ length: memberCount }, (_, other) => other);
  const groupCount = groupCountOf(memberCount);
  const first = index % groupCount;
  const groupLength = Math.ceil((memberCount - first) / groupCount);
  const group = Array.from({ length: groupLength }, (_, row) => first + row * groupCount);
  // Link to groups at power-of-two distances, so that broadcasts reach every group in few hops.
  const steps = 2 ** (Math.floor(index / groupCount) % Math.ceil(Math.log2(groupCount)));
  return [...new Set([0, (index + steps) % memberCount, ...group])];
}

/** Picks a group count coprime to 2 and 3, so that each group spans all data centres and roles. */
function groupCountOf(memberCount: number): number {
  let count = Math.floor(memberCount / GROUP_MEMBERS);
  while (count % 2 === 0 || count % 3 === 0) count -= 1;
  return count;
}
