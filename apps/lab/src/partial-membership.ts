/**
 * Partial membership views, which let a browser simulate thousands of members.
 *
 * With full views, simulating 100 failures among 2,000 members would take minutes. Instead, only
 * the observed member (the one whose view the dashboard shows) has the full member list. The other
 * members form small groups, and each group detects the failures of its own members. Each member
 * also has one peer in another group, so events and queries still spread.
 */

/** Every member has the full member list in clusters up to this size. */
const FULL_VIEW_MEMBERS = 100;
const GROUP_MEMBERS = 24;

export function hasFullView(index: number, memberCount: number): boolean {
  return index === 0 || memberCount <= FULL_VIEW_MEMBERS;
}

/**
 * Returns the indices of the members that the member at `index` knows, including itself. Index 0,
 * the member whose view the dashboard shows, always comes first.
 */
export function knownTo(index: number, memberCount: number): readonly number[] {
  if (hasFullView(index, memberCount))
    return Array.from({ length: memberCount }, (_, other) => other);
  const groupCount = groupCountOf(memberCount);
  const first = index % groupCount;
  const groupLength = Math.ceil((memberCount - first) / groupCount);
  const group = Array.from({ length: groupLength }, (_, row) => first + row * groupCount);
  // Besides its own group, each member knows one peer in another group. That group is 1, 2, 4, 8, …
  // groups ahead, depending on the member's position in its own group. As in a Chord ring, these
  // links let a broadcast reach every group in a few hops.
  const steps = 2 ** (Math.floor(index / groupCount) % Math.ceil(Math.log2(groupCount)));
  return [...new Set([0, (index + steps) % memberCount, ...group])];
}

/**
 * Returns how many groups the members are split into.
 *
 * Groups, data centres and roles are all assigned round-robin by member index. If the number of
 * groups shared a factor with the other two cycles, each group would get only some of the data
 * centres or roles. The result is therefore never divisible by 2 or 3.
 */
function groupCountOf(memberCount: number): number {
  let count = Math.floor(memberCount / GROUP_MEMBERS);
  while (count % 2 === 0 || count % 3 === 0) count -= 1;
  return count;
}
