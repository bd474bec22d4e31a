/**
 * Handles mouse, touch and keyboard input on the latency map.
 *
 * The arrow keys move from member to member, and Enter opens the current member's details. `+` and
 * `-` zoom, and `0` fits all members into view.
 */
import type { MemberMap } from "./member-map.ts";

interface MapEvents {
  /** Called when the user selects a member, or with `undefined` to clear the selection. */
  readonly opened: (name: string | undefined) => void;
  /** Called when the user hovers over a member or moves to it with the arrow keys. */
  readonly hovered: (name: string | undefined) => void;
}

const CLICK_PX = 6;

const ARROWS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** Attaches the map's input listeners and returns a function that removes them. */
export function listenToMap(
  canvas: HTMLCanvasElement,
  map: MemberMap,
  events: MapEvents,
): () => void {
  const stop = new AbortController();
  const { signal } = stop;
  const pointers = new Map<number, { x: number; y: number }>();
  let travelled = 0;

  canvas.addEventListener(
    "pointerdown",
    (event) => {
      canvas.setPointerCapture(event.pointerId);
      if (pointers.size === 0) travelled = 0;
      pointers.set(event.pointerId, { x: event.offsetX, y: event.offsetY });
    },
    { signal },
  );
  canvas.addEventListener(
    "pointermove",
    (event) => {
      const before = pointers.get(event.pointerId);
      const [x, y] = [event.offsetX, event.offsetY];
      if (before === undefined) {
        events.hovered(map.at(x, y)?.name);
        return;
      }
      const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
      pointers.set(event.pointerId, { x, y });
      travelled += Math.hypot(x - before.x, y - before.y);
      if (travelled < CLICK_PX) return;
      if (other !== undefined) {
        const length = Math.hypot(x - other.x, y - other.y);
        const previousDistance = Math.hypot(before.x - other.x, before.y - other.y);
        if (previousDistance > 0)
          map.view.zoom(length / previousDistance, (x + other.x) / 2, (y + other.y) / 2);
        map.rearrange();
        return;
      }
      map.view.move(x - before.x, y - before.y);
      map.redraw();
    },
    { signal },
  );
  const releasePointer = (event: PointerEvent): void => {
    const wasDown = pointers.delete(event.pointerId);
    if (!wasDown || event.type === "pointercancel" || travelled >= CLICK_PX) return;
    events.opened(map.at(event.offsetX, event.offsetY)?.name);
  };
  canvas.addEventListener("pointerup", releasePointer, { signal });
  canvas.addEventListener("pointercancel", releasePointer, { signal });
  canvas.addEventListener("pointerleave", () => events.hovered(undefined), { signal });
  canvas.addEventListener(
    "wheel",
    (event) => {
      // Let the wheel scroll the page unless Ctrl or Cmd is held or the map has focus.
      if (!event.ctrlKey && !event.metaKey && document.activeElement !== canvas) return;
      event.preventDefault();
      map.view.zoom(Math.exp(-event.deltaY / 300), event.offsetX, event.offsetY);
      map.rearrange();
    },
    { signal, passive: false },
  );
  canvas.addEventListener(
    "keydown",
    (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      if (!handleKey(event.key, map, events)) return;
      event.preventDefault();
      event.stopPropagation();
    },
    { signal },
  );
  return () => stop.abort();
}

function handleKey(key: string, map: MemberMap, events: MapEvents): boolean {
  const arrow = ARROWS[key];
  const chosen = map.field.dots.get(map.chosen ?? "");
  if (arrow !== undefined) {
    const [dx, dy] = arrow;
    const next = chosen === undefined ? map.first() : map.field.neighbour(chosen, dx, dy);
    if (next === undefined) return true;
    map.choose(next.name);
    events.hovered(next.name);
    return true;
  }
  if (key === "Enter" || key === " ") {
    if (chosen !== undefined) events.opened(chosen.name);
    return true;
  }
  if (key === "0") map.fit();
  else if (key === "+" || key === "=") map.zoomIn();
  else if (key === "-") map.zoomOut();
  else return false;
  return true;
}
