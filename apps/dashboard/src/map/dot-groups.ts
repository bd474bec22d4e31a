/**
 * Groups nearby dots on the latency map by grid-based clustering. Each dot is a member, and nearby
 * members have a low RTT, so the groups reveal data centres without any configuration.
 *
 * A group is labelled with a tag that nearly all of its members have and that is rare elsewhere.
 */
import type { MemberDot } from "./member-dot.ts";

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

export interface DotGroup {
  /** The bounding box of the group's dots, in pixels from the origin of the map's plane. */
  readonly area: Box;
  readonly count: number;
  /**
   * A tag that nearly all members of this group have and that is rare elsewhere, such as
   * `dc=paris`. `undefined` if there is no such tag.
   */
  readonly tag: string | undefined;
  /** True for the separate group of members whose RTTs are not known yet. */
  readonly isWaiting?: boolean;
}

const MIN_GROUP_SIZE = 5;
const NEARLY_ALL = 0.95;

/**
 * Finds the groups of nearby dots, largest first, and labels each with a distinguishing tag.
 * Returns no groups if there are fewer than two.
 *
 * @param maxGapPx - the distance in pixels within which members are grouped together.
 */
export function groupsOf(dots: readonly MemberDot[], maxGapPx: number): readonly DotGroup[] {
  const groups = nearDots(dots, maxGapPx)
    .filter((group) => group.length >= MIN_GROUP_SIZE)
    .toSorted((one, other) => other.length - one.length);
  if (groups.length < 2) return [];
  const totals = countTags(dots);
  return groups.map((group) => ({
    area: areaOf(group),
    count: group.length,
    tag: distinguishingTag(group, totals),
  }));
}

/** Builds the separate group for members whose RTTs are not known yet. */
export function waitingGroup(dots: readonly MemberDot[]): DotGroup {
  return { area: areaOf(dots), count: dots.length, tag: undefined, isWaiting: true };
}

function areaOf(group: readonly MemberDot[]): Box {
  let [left, right, top, bottom] = [Infinity, -Infinity, Infinity, -Infinity];
  for (const { targetX, targetY } of group) {
    left = Math.min(left, targetX);
    right = Math.max(right, targetX);
    top = Math.min(top, targetY);
    bottom = Math.max(bottom, targetY);
  }
  return { left, right, top, bottom };
}

/**
 * Splits the dots into connected components. Two dots are connected if they are in the same cell or
 * in adjacent cells of a grid whose cells are `maxGapPx` pixels wide.
 */
export function nearDots(
  dots: readonly MemberDot[],
  maxGapPx: number,
): readonly (readonly MemberDot[])[] {
  const cellOf = (value: number): number => Math.floor(value / maxGapPx);
  const cells = new Map<string, MemberDot[]>();
  for (const dot of dots) {
    const key = `${cellOf(dot.placeX)} ${cellOf(dot.placeY)}`;
    const cell = cells.get(key);
    if (cell === undefined) cells.set(key, [dot]);
    else cell.push(dot);
  }
  const groups: MemberDot[][] = [];
  for (const [key, first] of cells) {
    if (!cells.delete(key)) continue;
    const group = [...first];
    for (let index = 0; index < group.length; index += 1) {
      const dot = group[index];
      if (dot === undefined) continue;
      const [column, row] = [cellOf(dot.placeX), cellOf(dot.placeY)];
      for (let dx = -1; dx <= 1; dx += 1) {
        for (let dy = -1; dy <= 1; dy += 1) {
          const near = `${column + dx} ${row + dy}`;
          const cell = cells.get(near);
          if (cell === undefined) continue;
          cells.delete(near);
          group.push(...cell);
        }
      }
    }
    groups.push(group);
  }
  return groups;
}

function countTags(dots: readonly MemberDot[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { member } of dots) {
    for (const [key, value] of Object.entries(member.tags)) {
      const tag = `${key}=${value}`;
      counts.set(tag, (counts.get(tag) ?? 0) + 1);
    }
  }
  return counts;
}

function distinguishingTag(
  group: readonly MemberDot[],
  totals: ReadonlyMap<string, number>,
): string | undefined {
  const groupCounts = countTags(group);
  let best: string | undefined;
  let bestCount = 0;
  for (const [tag, count] of groupCounts) {
    const isShared = count >= group.length * NEARLY_ALL;
    const isDistinctive = count >= (totals.get(tag) ?? 0) * NEARLY_ALL;
    if (!isShared || !isDistinctive || count <= bestCount) continue;
    best = tag;
    bestCount = count;
  }
  return best;
}
