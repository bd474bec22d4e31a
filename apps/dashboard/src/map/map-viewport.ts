/**
 * The pan and zoom state of the latency map. Members are positioned on a plane whose unit is one
 * millisecond of RTT, and the viewport maps that plane to canvas pixels.
 *
 * Dot positions are relative to the origin of the plane, so they do not change when the user pans.
 */
import type { Place } from "./latency-plane.ts";

export interface Size {
  readonly width: number;
  readonly height: number;
}

const ZOOM_LIMITS = { min: 0.2, max: 4_000 };
/**
 * The margin around the dots in pixels, which leaves room for labels. On narrow screens, the
 * horizontal margin is capped at the fraction `xShare` of the width.
 */
const MARGIN = { x: 70, xShare: 0.08, y: 42 };

export class MapViewport {
  /** The zoom level, in pixels per millisecond of RTT. */
  scale = 1;
  /** The canvas position of the plane's origin, in pixels. */
  offsetX = 0;
  offsetY = 0;
  /** Whether the map zooms to fit all members. False once the user has panned or zoomed. */
  isFitted = true;

  /**
   * Zooms and pans to fit all members.
   *
   * @param padding - the extra width and height in pixels to reserve for dots that were moved apart
   *   so that they do not overlap.
   */
  fit(
    places: Iterable<Place>,
    { width, height }: Size,
    padding: Size = { width: 0, height: 0 },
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
      ZOOM_LIMITS.max,
      Math.max(40, width - 2 * marginX - padding.width) / Math.max(right - left, 0.01),
      Math.max(40, height - 2 * MARGIN.y - padding.height) / Math.max(bottom - top, 0.01),
    );
    this.offsetX = width / 2 - ((left + right) / 2) * this.scale;
    this.offsetY = height / 2 - ((top + bottom) / 2) * this.scale;
    this.isFitted = true;
  }

  zoom(factor: number, x: number, y: number): void {
    const scale = Math.min(ZOOM_LIMITS.max, Math.max(ZOOM_LIMITS.min, this.scale * factor));
    const ratio = scale / this.scale;
    this.offsetX = x - (x - this.offsetX) * ratio;
    this.offsetY = y - (y - this.offsetY) * ratio;
    this.scale = scale;
    this.isFitted = false;
  }

  /** Pans so that a dot's position is in the centre of the canvas. */
  centre(x: number, y: number, { width, height }: Size): void {
    this.move(width / 2 - x - this.offsetX, height / 2 - y - this.offsetY);
  }

  move(dx: number, dy: number): void {
    this.offsetX += dx;
    this.offsetY += dy;
    this.isFitted = false;
  }
}

/**
 * Returns the RTT in milliseconds for a scale bar to show: the largest round number (1, 2 or 5
 * times a power of ten) whose bar is at most `widthLimit` pixels wide.
 */
export function scaleBarMs(pixelsPerMs: number, widthLimit: number): number {
  const limitMs = widthLimit / pixelsPerMs;
  const power = 10 ** Math.floor(Math.log10(limitMs));
  const factor = [5, 2, 1].find((candidate) => candidate * power <= limitMs) ?? 1;
  return factor * power;
}
