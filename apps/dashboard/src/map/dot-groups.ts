/**
 * Groups of members that are close together on the map. So data centres are visible without
 * configuration.
 *
 * The name of a group is a tag that nearly all of its members have, and few others.
 */
import type { MemberDot } from "./member-dot.ts";

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

export interface DotGroup {
  /** The part of the map that the dots cover, in pixels from the centre of the plane. */
  readonly area: Box;
  readonly count: number;
  /** A common tag, such as `dc=paris`; missing if no tag distinguishes these members. */
  readonly tag: string | undefined;
  /** Whether the distances of these members are still unknown. */
  readonly isWaiting?: boolean;
}

const LEAST_COUNT = 5;
const NEARLY_ALL = 0.95;

/**
 * @param reach - members that are closer than this, in pixels, belong together.
 * @returns the largest group first.
 */
export function groupsOf(dots: readonly MemberDot[], reach: number): readonly DotGroup[] {
  const groups = nearDots(dots, reach)
    .filter((group) => group.length >= LEAST_COUNT)
    .toSorted((one, other) => other.length - one.length);
  if (groups.length < 2) return [];
  const totals = countTags(dots);
  return groups.map((group) => ({
    area: areaOf(group),
    count: group.length,
    tag: nameOf(group, totals),
  }));
}

/** The members whose distances were not measured yet. They are shown beside the others. */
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

/** Members whose places are connected by steps of about `reach` pixels. */
export function nearDots(
  dots: readonly MemberDot[],
  reach: number,
): readonly (readonly MemberDot[])[] {
  const cellOf = (value: number): number => Math.floor(value / reach);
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

function nameOf(
  group: readonly MemberDot[],
  totals: ReadonlyMap<string, number>,
): string | undefined {
  const own = countTags(group);
  let best: string | undefined;
  let bestCount = 0;
  for (const [tag, count] of own) {
    const isShared = count >= group.length * NEARLY_ALL;
    const isOwn = count >= (totals.get(tag) ?? 0) * NEARLY_ALL;
    if (!isShared || !isOwn || count <= bestCount) continue;
    best = tag;
    bestCount = count;
  }
  return best;
}
