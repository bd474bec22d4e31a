/**
 * Who knows whom, so that thousands of real members fit into a browser.
 *
 * If each of 2,000 members knew all others, a failure of a hundred would take minutes to compute. So only the
 * member whose view is shown knows everybody. The others belong to groups, and each group watches over its own
 * members with the whole protocol. Every member also knows one of another group, which carries events and
 * queries to all.
 */

/** In clusters up to this size everybody knows everybody. */
const FULL_VIEW_MEMBERS = 100;
const GROUP_MEMBERS = 24;

export function knowsAll(index: number, memberCount: number): boolean {
  return index === 0 || memberCount <= FULL_VIEW_MEMBERS;
}

/** @returns the numbers of all that a member knows, itself included. The first is the one that knows all. */
export function knownTo(index: number, memberCount: number): readonly number[] {
  if (knowsAll(index, memberCount)) return Array.from({ length: memberCount }, (_, other) => other);
  const groupCount = groupCountOf(memberCount);
  const first = index % groupCount;
  const groupLength = Math.ceil((memberCount - first) / groupCount);
  const group = Array.from({ length: groupLength }, (_, row) => first + row * groupCount);
  // The links of a group lead 1, 2, 4, … groups on, so that news needs few steps to reach all.
  const steps = 2 ** (Math.floor(index / groupCount) % Math.ceil(Math.log2(groupCount)));
  return [...new Set([0, (index + steps) % memberCount, ...group])];
}

/** Not a multiple of 2 or 3: every group then has members of all data centres and roles. */
function groupCountOf(memberCount: number): number {
  let count = Math.floor(memberCount / GROUP_MEMBERS);
  while (count % 2 === 0 || count % 3 === 0) count -= 1;
  return count;
}
