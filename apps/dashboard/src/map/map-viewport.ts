/**
 * The visible part of the plane, and its scale. Converts milliseconds to pixels and back.
 *
 * The positions of dots are relative to the centre of the plane, so they do not change when the
 * user moves the map.
 */
import type { Place } from "./latency-plane.ts";

export interface Size {
  readonly width: number;
  readonly height: number;
}

const ZOOM_LIMITS = { least: 0.2, most: 4_000 };
/** Margin in pixels that leaves room for labels. `xShare` reduces it on narrow screens. */
const MARGIN = { x: 70, xShare: 0.08, y: 42 };

export class MapViewport {
  /** Pixels per millisecond. */
  scale = 1;
  /** The position of the plane's centre on the map. */
  offsetX = 0;
  offsetY = 0;
  /** Whether the map zooms to fit all members. False once the user has panned or zoomed. */
  isFitted = true;

  /**
   * Zooms and pans to fit all members.
   *
   * @param room - the extra width and height in pixels that overlap removal needs.
   */
  fit(
    places: Iterable<Place>,
    { width, height }: Size,
    room: Size = { width: 0, height: 0 },
  ): void {
    let [left, right, top, bottom] = [Infinity, -Infinity, Infinity, -Infinity];
    for (const { x, y } of places) {
      left = Math.min(left, x);
      right = Math.max(right, x);
      top = Math.min(top, y);
      bottom = Math.max(bottom, y);
    }
    if (!(left <= right)) [left, right, top, bottom] = [-1, 1, -1, 1];
    const marginX = Math.min(MARGIN.x, width * MARGIN.xShare);
    this.scale = Math.min(
      ZOOM_LIMITS.most,
      Math.max(40, width - 2 * marginX - room.width) / Math.max(right - left, 0.01),
      Math.max(40, height - 2 * MARGIN.y - room.height) / Math.max(bottom - top, 0.01),
    );
    this.offsetX = width / 2 - ((left + right) / 2) * this.scale;
    this.offsetY = height / 2 - ((top + bottom) / 2) * this.scale;
    this.isFitted = true;
  }

  zoom(factor: number, x: number, y: number): void {
    const scale = Math.min(ZOOM_LIMITS.most, Math.max(ZOOM_LIMITS.least, this.scale * factor));
    const ratio = scale / this.scale;
    this.offsetX = x - (x - this.offsetX) * ratio;
    this.offsetY = y - (y - this.offsetY) * ratio;
    this.scale = scale;
    this.isFitted = false;
  }

  move(dx: number, dy: number): void {
    this.offsetX += dx;
    this.offsetY += dy;
    this.isFitted = false;
  }
}

/** Returns the largest round duration (1, 2 or 5 times a power of ten) that fits the width. */
export function scaleBarMs(pixelsPerMs: number, widthLimit: number): number {
  const limitMs = widthLimit / pixelsPerMs;
  const power = 10 ** Math.floor(Math.log10(limitMs));
  const factor = [5, 2, 1].find((candidate) => candidate * power <= limitMs) ?? 1;
  return factor * power;
}
