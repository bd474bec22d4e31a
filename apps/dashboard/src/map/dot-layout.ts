/**
 * The dots of all members: their current position, their target, and their condition.
 *
 * Positions are pixels from the centre of the plane. Read next: `member-map.ts`, which draws the
 * dots.
 */
import type { Condition, MemberView } from "../model/member-view.ts";
import { nearDots } from "./dot-groups.ts";
import { removeOverlaps } from "./overlap-removal.ts";
import type { Place } from "./latency-plane.ts";
import type { Size } from "./map-viewport.ts";
import type { MemberDot } from "./member-dot.ts";

/** The share of the distance to the target that remains after a sixtieth of a second. */
const REST_PER_FRAME = 0.84;
const ARRIVED_PX = 0.3;
const COVERED_SHARE = 0.14;
const SPACING_PX = { least: 1.8, most: 15 };
const RADIUS_PX_LEAST = 1.2;
/** Smaller groups have enough room anyway. */
const CROWD = 10;
/** Between the discs of two groups. */
const GROUP_GAP_PX = 14;

export class DotLayout {
  readonly #dots = new Map<string, MemberDot>();
  #scale = 1;
  #spacing = SPACING_PX.most;

  get dots(): ReadonlyMap<string, MemberDot> {
    return this.#dots;
  }

  /** In pixels. Dots are smaller in large clusters. The smallest ones cover a part of each other. */
  get radius(): number {
    return Math.max(RADIUS_PX_LEAST, this.#spacing * 0.39);
  }

  /**
   * Updates the conditions, and removes dots of members that are gone.
   *
   * @returns the members that have just failed.
   */
  update(members: ReadonlyMap<string, MemberView>, nowMs: number): readonly MemberDot[] {
    const failed: MemberDot[] = [];
    const isFirst = this.#dots.size === 0;
    for (const name of this.#dots.keys()) if (!members.has(name)) this.#dots.delete(name);
    for (const [name, member] of members) {
      const dot = this.#dots.get(name);
      if (dot === undefined) {
        const bornMs = isFirst ? -Infinity : nowMs;
        const still = { placeX: 0, placeY: 0, x: NaN, y: NaN, targetX: 0, targetY: 0 };
        this.#dots.set(name, { name, member, bornMs, ...still });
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
   * Calculates the target of every dot for this scale. A dot belongs at its member's place, or in a
   * free cell beside it.
   *
   * @param reach - members that are closer than this, in pixels, are a group.
   */
  arrange(placeOf: (name: string) => Place, scale: number, size: Size, reach: number): void {
    const ratio = scale / this.#scale;
    this.#scale = scale;
    const dots = [...this.#dots.values()];
    for (const dot of dots) {
      const { x, y } = placeOf(dot.name);
      dot.placeX = x * scale;
      dot.placeY = y * scale;
    }
    this.#spacing = Math.min(spacingFor(dots.length, size), spacingBetween(nearDots(dots, reach)));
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

  /** How much wider and higher the dots together are than their members' places, in pixels. */
  roomBeside(): Size {
    const dots = [...this.#dots.values()];
    const beside = (targets: readonly number[], places: readonly number[]): number =>
      Math.max(0, span(targets) - span(places));
    return {
      width: beside(
        dots.map(({ targetX }) => targetX),
        dots.map(({ placeX }) => placeX),
      ),
      height: beside(
        dots.map(({ targetY }) => targetY),
        dots.map(({ placeY }) => placeY),
      ),
    };
  }

  /**
   * Moves every dot a part of the way to its target.
   *
   * @returns whether a dot is still moving.
   */
  advance(passedMs: number, isStill: boolean): boolean {
    const rest = isStill ? 0 : REST_PER_FRAME ** (passedMs / 16.7);
    let isMoving = false;
    for (const dot of this.#dots.values()) {
      const dx = dot.x - dot.targetX;
      const dy = dot.y - dot.targetY;
      if (dx === 0 && dy === 0) continue;
      const isThere = Math.abs(dx) < ARRIVED_PX && Math.abs(dy) < ARRIVED_PX;
      dot.x = dot.targetX + (isThere ? 0 : dx * rest);
      dot.y = dot.targetY + (isThere ? 0 : dy * rest);
      isMoving ||= !isThere;
    }
    return isMoving;
  }

  /** The dot at this position, or the nearest one within `reach` pixels. */
  nearest(x: number, y: number, reach: number): MemberDot | undefined {
    let best: MemberDot | undefined;
    let bestDistance = reach;
    for (const dot of this.#dots.values()) {
      const distance = Math.hypot(dot.x - x, dot.y - y);
      if (distance >= bestDistance) continue;
      bestDistance = distance;
      best = dot;
    }
    return best;
  }

  /** The next dot in a direction, for the arrow keys. */
  neighbour(from: MemberDot, dx: number, dy: number): MemberDot | undefined {
    let best: MemberDot | undefined;
    let bestCost = Infinity;
    for (const dot of this.#dots.values()) {
      const along = (dot.targetX - from.targetX) * dx + (dot.targetY - from.targetY) * dy;
      const aside = Math.abs((dot.targetX - from.targetX) * dy - (dot.targetY - from.targetY) * dx);
      if (along <= 1 || aside > along * 1.2) continue;
      const cost = along + 2 * aside;
      if (cost >= bestCost) continue;
      bestCost = cost;
      best = dot;
    }
    return best;
  }
}

function span(values: readonly number[]): number {
  const least = values.reduce((one, other) => Math.min(one, other), Infinity);
  const most = values.reduce((one, other) => Math.max(one, other), -Infinity);
  return Math.max(0, most - least);
}

/** The order in which dots are drawn. The most important conditions are drawn last, on top. */
export const drawOrder: readonly Condition[] = [
  "left",
  "alive",
  "leaving",
  "suspect",
  "missing",
  "failed",
];

/**
 * The distance between dots for which they cover about the same part of the map in every cluster.
 */
function spacingFor(memberCount: number, { width, height }: Size): number {
  const wanted = Math.sqrt((COVERED_SHARE * width * height) / Math.max(1, memberCount));
  return Math.min(SPACING_PX.most, Math.max(SPACING_PX.least, wanted));
}

/**
 * The distance between dots for which groups do not touch each other. Groups that would touch even
 * with the smallest dots do not count: they are apart only after the user has zoomed in.
 */
function spacingBetween(groups: readonly (readonly MemberDot[])[]): number {
  const discs = groups
    .filter(({ length }) => length >= CROWD)
    .map((group) => ({
      x: mean(group.map(({ placeX }) => placeX)),
      y: mean(group.map(({ placeY }) => placeY)),
      // The radius of a disc with so many cells, for a spacing of one pixel.
      radius: Math.sqrt((group.length * Math.sqrt(3)) / 2 / Math.PI),
    }));
  let spacing = Infinity;
  discs.forEach((one, index) => {
    for (const other of discs.slice(index + 1)) {
      const free = Math.hypot(one.x - other.x, one.y - other.y) - GROUP_GAP_PX;
      const most = free / (one.radius + other.radius);
      if (most >= SPACING_PX.least) spacing = Math.min(spacing, most);
    }
  });
  return spacing;
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
