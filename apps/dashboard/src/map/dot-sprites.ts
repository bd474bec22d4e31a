/**
 * Sprites for the map: a filled dot for alive members, a ring for suspect members, a cross for
 * failed members and a small dot for members that have left.
 *
 * For speed, each sprite is rendered once per size and colour scheme and then copied.
 */
import type { Condition } from "../model/member-view.ts";

/** The map's colours, read from the style sheet's CSS custom properties. */
export interface MapColours {
  readonly ink: string;
  readonly soft: string;
  readonly line: string;
  readonly surface: string;
  readonly accent: string;
  readonly alive: string;
  readonly suspect: string;
  readonly failed: string;
  readonly left: string;
}

export function readColours(element: Element): MapColours {
  const style = getComputedStyle(element);
  const colour = (name: string): string => style.getPropertyValue(`--${name}`).trim() || "#777";
  return {
    ink: colour("ink"),
    soft: colour("soft"),
    line: colour("line"),
    surface: colour("surface"),
    accent: colour("accent"),
    alive: colour("alive-dot"),
    suspect: colour("suspect"),
    failed: colour("failed"),
    left: colour("left"),
  };
}

interface Sprite {
  readonly image: HTMLCanvasElement;
  /** Half the width of the square `image`, in CSS pixels. */
  readonly half: number;
}

export function makeSprites(
  colours: MapColours,
  radius: number,
  pixelRatio: number,
): Readonly<Record<Condition, Sprite>> {
  const draw = (paint: (context: CanvasRenderingContext2D) => void): Sprite => {
    const half = Math.ceil(radius * 1.6) + 2;
    const image = document.createElement("canvas");
    image.width = image.height = Math.ceil(half * 2 * pixelRatio);
    const context = image.getContext("2d");
    if (context !== null) {
      context.scale(pixelRatio, pixelRatio);
      context.translate(half, half);
      paint(context);
    }
    return { image, half };
  };
  const disc = (size: number, colour: string) => (context: CanvasRenderingContext2D) => {
    context.fillStyle = colour;
    context.beginPath();
    context.arc(0, 0, size, 0, 2 * Math.PI);
    context.fill();
  };
  const ring = (colour: string) => (context: CanvasRenderingContext2D) => {
    context.strokeStyle = colour;
    context.lineWidth = Math.max(1.6, radius * 0.45);
    context.beginPath();
    context.arc(0, 0, radius - context.lineWidth / 4, 0, 2 * Math.PI);
    context.stroke();
  };
  const cross = (context: CanvasRenderingContext2D): void => {
    // A cross has a minimum size, so that one failed member stays visible among a thousand small
    // dots.
    const armLength = Math.max(2.4, radius * 0.95);
    context.lineCap = "round";
    const strokes = [
      // Large crosses get an outline that separates them from neighbouring dots.
      ...(radius > 3 ? [[colours.surface, radius * 1.1] as const] : []),
      [colours.failed, Math.max(1.3, radius * 0.5)] as const,
    ];
    for (const [colour, width] of strokes) {
      context.strokeStyle = colour;
      context.lineWidth = width;
      context.beginPath();
      context.moveTo(-armLength, -armLength);
      context.lineTo(armLength, armLength);
      context.moveTo(armLength, -armLength);
      context.lineTo(-armLength, armLength);
      context.stroke();
    }
  };
  return {
    alive: draw(disc(radius, colours.alive)),
    suspect: draw(ring(colours.suspect)),
    leaving: draw(ring(colours.left)),
    left: draw(disc(Math.max(1.2, radius * 0.5), colours.left)),
    missing: draw(cross),
    failed: draw(cross),
  };
}
