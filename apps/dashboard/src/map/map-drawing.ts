/**
 * Draws the latency map's overlays: member and group labels, RTT rings, the scale bar, and pulses
 * (expanding rings that highlight a member failure or a user event).
 */
import type { Box, DotGroup } from "./dot-groups.ts";
import type { MemberDot } from "./member-dot.ts";
import type { MapColours } from "./dot-sprites.ts";
import { labelText } from "./map-labels.ts";
import { scaleBarMs, type MapViewport, type Size } from "./map-viewport.ts";
import { countText, rttText } from "../model/format-time.ts";

const FONT = "12px system-ui, sans-serif";
const LABEL_LIMIT = 40;
/**
 * The largest cluster in which name labels are kept clear of every dot. In a larger cluster, a
 * label may cover dots that get no label of their own.
 */
const LABEL_AVOIDANCE_DOT_LIMIT = 150;
const PULSE_MS = 900;

export interface DrawContext {
  readonly context: CanvasRenderingContext2D;
  readonly colours: MapColours;
  readonly view: MapViewport;
  readonly size: Size;
}

/** An expanding ring that highlights a member failure or a user event. */
export interface Pulse {
  readonly x: number;
  readonly y: number;
  readonly maxRadius: number;
  readonly colour: "accent" | "failed";
  readonly startMs: number;
}

/** Draws one frame of a pulse. Returns false once the animation has finished. */
export function drawPulse(
  { context, colours, view }: DrawContext,
  pulse: Pulse,
  nowMs: number,
): boolean {
  const share = (nowMs - pulse.startMs) / PULSE_MS;
  if (share >= 1) return false;
  if (share < 0) return true;
  context.globalAlpha = (1 - share) * 0.7;
  context.strokeStyle = colours[pulse.colour];
  context.lineWidth = 2;
  context.beginPath();
  const radius = 6 + pulse.maxRadius * (1 - (1 - share) ** 2);
  context.arc(pulse.x + view.offsetX, pulse.y + view.offsetY, radius, 0, 2 * Math.PI);
  context.stroke();
  context.globalAlpha = 1;
  return true;
}

/** Draws faint circles that show round-trip times from the selected member. */
export function drawRings({ context, colours, view, size }: DrawContext, centre: MemberDot): void {
  const stepMs = scaleBarMs(view.scale, Math.min(size.width, size.height) / 3.2);
  const x = centre.x + view.offsetX;
  const y = centre.y + view.offsetY;
  context.font = FONT;
  context.textAlign = "center";
  context.lineWidth = 1;
  for (let ring = 1; ring <= 4; ring += 1) {
    const radius = ring * stepMs * view.scale;
    context.strokeStyle = colours.line;
    context.beginPath();
    context.arc(x, y, radius, 0, 2 * Math.PI);
    context.stroke();
    context.fillStyle = colours.soft;
    context.fillText(rttText(ring * stepMs), x, y - radius - 3);
  }
}

export function drawScale({ context, colours, view, size }: DrawContext): void {
  const barMs = scaleBarMs(view.scale, Math.min(160, size.width / 3));
  const width = barMs * view.scale;
  const y = size.height - 18;
  context.strokeStyle = colours.soft;
  context.lineWidth = 1.5;
  context.beginPath();
  context.moveTo(16, y - 5);
  context.lineTo(16, y);
  context.lineTo(16 + width, y);
  context.lineTo(16 + width, y - 5);
  context.stroke();
  context.font = FONT;
  context.textAlign = "left";
  context.fillStyle = colours.soft;
  context.fillText(`${rttText(barMs)} RTT`, 16, y - 10);
}

/**
 * Labels the groups of dots, largest first. A label goes above its group, or below if that space is
 * taken. A label is omitted if it would overlap another label in both positions.
 */
export function drawGroups(
  { context, colours, view, size }: DrawContext,
  groups: readonly DotGroup[],
): void {
  context.font = FONT;
  context.textAlign = "center";
  const areas = groups.map(({ area }) => ({
    left: area.left + view.offsetX,
    right: area.right + view.offsetX,
    top: area.top + view.offsetY,
    bottom: area.bottom + view.offsetY,
  }));
  const occupied: Box[] = [];
  for (const [index, group] of groups.entries()) {
    const area = areas[index];
    if (area === undefined || area.right < 0 || area.left > size.width) continue;
    const text = groupText(group);
    const half = context.measureText(text).width / 2;
    const middle = (area.left + area.right) / 2;
    const x = Math.max(half + 4, Math.min(size.width - half - 4, middle));
    const free = [area.top - 10, area.bottom + 20]
      .map((y) => ({ y, left: x - half, right: x + half, top: y - 12, bottom: y + 4 }))
      .filter((place) => !occupied.some((box) => overlaps(place, box)));
    const place = free.find((each) => !areas.some((box) => overlaps(each, box))) ?? free[0];
    if (place === undefined) continue;
    occupied.push(place);
    drawOutlinedText(context, colours, text, x, place.y, colours.soft);
  }
}

function groupText({ count, isWaiting, tag }: DotGroup): string {
  if (isWaiting === true) return `${count} with unknown RTT`;
  return tag === undefined ? countText(count, "member") : `${labelText(tag)}, ${count}`;
}

/**
 * Draws a name label for each dot in `named`, which is sorted by priority. Skips labels that would
 * overlap a dot or another label.
 */
export function drawNames(
  { context, colours, view, size }: DrawContext,
  named: readonly MemberDot[],
  all: readonly MemberDot[],
  { radius, labels }: { readonly radius: number; readonly labels: ReadonlyMap<string, string> },
): void {
  context.font = FONT;
  context.textAlign = "left";
  const taken: Box[] = [];
  const dots = all.length > LABEL_AVOIDANCE_DOT_LIMIT ? named : all;
  for (const dot of dots) {
    const [x, y] = [dot.x + view.offsetX, dot.y + view.offsetY];
    taken.push({ left: x - radius, top: y - radius, right: x + radius, bottom: y + radius });
  }
  let count = 0;
  for (const dot of named) {
    if (count >= LABEL_LIMIT) return;
    const text = labels.get(dot.name) ?? labelText(dot.name);
    const place = freePlace(context.measureText(text).width, dot, { view, size, radius }, taken);
    if (place === undefined) continue;
    taken.push(place);
    count += 1;
    const { condition } = dot.member;
    const colour =
      condition === "failed" || condition === "suspect" ? colours[condition] : colours.soft;
    drawOutlinedText(context, colours, text, place.left, place.bottom - 3, colour);
  }
}

/**
 * Finds a free position for a name label. It tries right of the dot, then left, above and below.
 */
function freePlace(
  width: number,
  dot: MemberDot,
  { view, size, radius }: Pick<DrawContext, "view" | "size"> & { readonly radius: number },
  occupied: readonly Box[],
): Box | undefined {
  const [x, y] = [dot.x + view.offsetX, dot.y + view.offsetY];
  const corners = [
    [x + radius + 7, y - 7],
    [x - radius - 7 - width, y - 7],
    [x - width / 2, y - radius - 18],
    [x - width / 2, y + radius + 4],
  ] as const;
  return corners
    .map(([left, top]) => ({ left, top, right: left + width, bottom: top + 14 }))
    .find(
      ({ bottom, left, right, top }) =>
        left > 2 &&
        top > 2 &&
        right < size.width - 2 &&
        bottom < size.height - 36 &&
        !occupied.some((box) => overlaps({ left, top, right, bottom }, box)),
    );
}

function overlaps(one: Box, other: Box): boolean {
  return (
    one.left <= other.right &&
    one.right >= other.left &&
    one.top <= other.bottom &&
    one.bottom >= other.top
  );
}

/**
 * Draws text with an outline in the background colour, so that it is readable on top of dots and
 * lines.
 */
function drawOutlinedText(
  context: CanvasRenderingContext2D,
  colours: MapColours,
  text: string,
  x: number,
  y: number,
  colour: string,
): void {
  context.strokeStyle = colours.surface;
  context.lineWidth = 3;
  context.lineJoin = "round";
  context.strokeText(text, x, y);
  context.fillStyle = colour;
  context.fillText(text, x, y);
}
