/**
 * Lays out and animates the dots of the latency map, one dot per member. Positions are in pixels
 * from the origin of the map's plane, so panning does not change them.
 */
import type { Condition, MemberView } from "../model/member-view.ts";
import { nearDots } from "./dot-groups.ts";
import { removeOverlaps } from "./overlap-removal.ts";
import type { Place } from "./latency-plane.ts";
import type { Size } from "./map-viewport.ts";
import type { MemberDot } from "./member-dot.ts";
import { mean } from "./pca-projection.ts";

/**
 * Easing factor: the fraction of a dot's distance from its target that remains after one frame
 * (1/60 s).
 */
const EASING_PER_FRAME = 0.84;
const ARRIVED_PX = 0.3;
const COVERED_SHARE = 0.14;
const SPACING_PX = { min: 1.8, max: 15 };
const MIN_RADIUS_PX = 1.2;
/**
 * The dot spacing shrinks to keep groups of at least this many dots from touching each other.
 * Smaller groups take up little room and are ignored.
 */
const LARGE_GROUP_SIZE = 10;
/** Minimum gap between two groups of dots. */
const GROUP_GAP_PX = 14;

export class DotLayout {
  readonly #dots = new Map<string, MemberDot>();
  #scale = 1;
  #spacing = SPACING_PX.max;

  get dots(): ReadonlyMap<string, MemberDot> {
    return this.#dots;
  }

  /**
   * Dot radius in pixels. Dots shrink as the cluster grows. Once they have reached `MIN_RADIUS_PX`,
   * they stop shrinking and may overlap.
   */
  get radius(): number {
    return Math.max(MIN_RADIUS_PX, this.#spacing * 0.39);
  }

  /**
   * Synchronises the dots with the member list: adds a dot for each new member, updates the
   * existing dots and removes the dots of members that are gone.
   *
   * @returns the dots of the members that have failed since the previous call.
   */
  update(members: ReadonlyMap<string, MemberView>, nowMs: number): readonly MemberDot[] {
    const failed: MemberDot[] = [];
    const isFirst = this.#dots.size === 0;
    for (const name of this.#dots.keys()) if (!members.has(name)) this.#dots.delete(name);
    for (const [name, member] of members) {
      const dot = this.#dots.get(name);
      if (dot === undefined) {
        const appearedMs = isFirst ? -Infinity : nowMs;
        const initialPosition = { placeX: 0, placeY: 0, x: NaN, y: NaN, targetX: 0, targetY: 0 };
        this.#dots.set(name, { name, member, appearedMs, ...initialPosition });
        continue;
      }
      if (dot.member.condition !== member.condition && member.condition === "failed") {
        failed.push(dot);
      }
      dot.member = member;
    }
    return failed;
  }

  /**
   * Computes the position that each dot animates towards. A dot with enough room goes to its
   * member's exact position. Crowded dots go to the nearest free cells of a hexagonal grid.
   *
   * @param maxGapPx - the distance in pixels within which dots are treated as one group.
   */
  arrange(placeOf: (name: string) => Place, scale: number, size: Size, maxGapPx: number): void {
    const ratio = scale / this.#scale;
    this.#scale = scale;
    const dots = [...this.#dots.values()];
    for (const dot of dots) {
      const { x, y } = placeOf(dot.name);
      dot.placeX = x * scale;
      dot.placeY = y * scale;
    }
    this.#spacing = Math.min(
      spacingFor(dots.length, size),
      spacingBetween(nearDots(dots, maxGapPx)),
    );
    const wanted = dots.map(({ placeX, placeY }) => ({ x: placeX, y: placeY }));
    removeOverlaps(wanted, this.#spacing).forEach((target, index) => {
      const dot = dots[index];
      if (dot === undefined) return;
      dot.targetX = target.x;
      dot.targetY = target.y;
      dot.x = Number.isNaN(dot.x) ? target.x : dot.x * ratio;
      dot.y = Number.isNaN(dot.y) ? target.y : dot.y * ratio;
    });
  }

  /**
   * Returns the width and height in pixels by which the dots' bounding box grew when overlapping
   * dots were moved apart.
   */
  overlapPadding(): Size {
    const dots = [...this.#dots.values()];
    const growthOf = (targets: readonly number[], places: readonly number[]): number =>
      Math.max(0, span(targets) - span(places));
    return {
      width: growthOf(
        dots.map(({ targetX }) => targetX),
        dots.map(({ placeX }) => placeX),
      ),
      height: growthOf(
        dots.map(({ targetY }) => targetY),
        dots.map(({ placeY }) => placeY),
      ),
    };
  }

  /**
   * Advances the animation by `elapsedMs`, moving every dot towards its target position.
   *
   * @returns whether any dot is still moving.
   */
  advance(elapsedMs: number, skipAnimation: boolean): boolean {
    const rest = skipAnimation ? 0 : EASING_PER_FRAME ** (elapsedMs / 16.7);
    let isMoving = false;
    for (const dot of this.#dots.values()) {
      const dx = dot.x - dot.targetX;
      const dy = dot.y - dot.targetY;
      if (dx === 0 && dy === 0) continue;
      const hasArrived = Math.abs(dx) < ARRIVED_PX && Math.abs(dy) < ARRIVED_PX;
      dot.x = dot.targetX + (hasArrived ? 0 : dx * rest);
      dot.y = dot.targetY + (hasArrived ? 0 : dy * rest);
      isMoving ||= !hasArrived;
    }
    return isMoving;
  }

  /**
   * Returns the dot nearest to (`x`, `y`), or `undefined` if none is within `maxDistancePx` pixels.
   */
  nearest(x: number, y: number, maxDistancePx: number): MemberDot | undefined {
    let best: MemberDot | undefined;
    let bestDistance = maxDistancePx;
    for (const dot of this.#dots.values()) {
      const distance = Math.hypot(dot.x - x, dot.y - y);
      if (distance >= bestDistance) continue;
      bestDistance = distance;
      best = dot;
    }
    return best;
  }

  /**
   * Returns the closest dot to `from` in roughly the direction (`dx`, `dy`), for arrow key
   * navigation.
   */
  neighbour(from: MemberDot, dx: number, dy: number): MemberDot | undefined {
    let best: MemberDot | undefined;
    let bestCost = Infinity;
    for (const dot of this.#dots.values()) {
      const along = (dot.targetX - from.targetX) * dx + (dot.targetY - from.targetY) * dy;
      const across = Math.abs(
        (dot.targetX - from.targetX) * dy - (dot.targetY - from.targetY) * dx,
      );
      if (along <= 1 || across > along * 1.2) continue;
      const cost = along + 2 * across;
      if (cost >= bestCost) continue;
      bestCost = cost;
      best = dot;
    }
    return best;
  }
}

function span(values: readonly number[]): number {
  const min = values.reduce((one, other) => Math.min(one, other), Infinity);
  const max = values.reduce((one, other) => Math.max(one, other), -Infinity);
  return Math.max(0, max - min);
}

/**
 * The order in which dots are drawn, by member condition. The most important conditions come last,
 * so that their dots appear on top.
 */
export const drawOrder: readonly Condition[] = [
  "left",
  "alive",
  "leaving",
  "suspect",
  "missing",
  "failed",
];

/** Returns the dot spacing that fills about the same fraction of the map at any cluster size. */
function spacingFor(memberCount: number, { width, height }: Size): number {
  const wanted = Math.sqrt((COVERED_SHARE * width * height) / Math.max(1, memberCount));
  return Math.min(SPACING_PX.max, Math.max(SPACING_PX.min, wanted));
}

/**
 * Returns the largest dot spacing at which no two groups of dots touch. A pair of groups that would
 * touch even at the minimum spacing is ignored, because only zooming in can separate the pair.
 */
function spacingBetween(groups: readonly (readonly MemberDot[])[]): number {
  const discs = groups
    .filter(({ length }) => length >= LARGE_GROUP_SIZE)
    .map((group) => ({
      x: mean(group.map(({ placeX }) => placeX)),
      y: mean(group.map(({ placeY }) => placeY)),
      // Model the group as a disc of hexagonally packed dots. This is the disc's radius at a dot
      // spacing of one pixel, so the real radius is this value times the spacing.
      radius: Math.sqrt((group.length * Math.sqrt(3)) / 2 / Math.PI),
    }));
  let spacing = Infinity;
  discs.forEach((one, index) => {
    for (const other of discs.slice(index + 1)) {
      const gapPx = Math.hypot(one.x - other.x, one.y - other.y) - GROUP_GAP_PX;
      const maxSpacing = gapPx / (one.radius + other.radius);
      if (maxSpacing >= SPACING_PX.min) spacing = Math.min(spacing, maxSpacing);
    }
  });
  return spacing;
}
