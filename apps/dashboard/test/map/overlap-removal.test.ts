import { describe, expect, it } from "vitest";
import { removeOverlaps } from "../../src/map/overlap-removal.ts";

function nearest(dots: readonly { x: number; y: number }[]): number {
  let least = Infinity;
  dots.forEach((one, index) => {
    for (const other of dots.slice(index + 1)) {
      least = Math.min(least, Math.hypot(one.x - other.x, one.y - other.y));
    }
  });
  return least;
}

describe("removeOverlaps", () => {
  it("does not move isolated dots", () => {
    expect(
      removeOverlaps(
        [
          { x: 12.3, y: 4.5 },
          { x: -200, y: 7 },
        ],
        10,
      ),
    ).toEqual([
      { x: 12.3, y: 4.5 },
      { x: -200, y: 7 },
    ]);
  });

  it("spreads coincident dots into a disc", () => {
    const dots = removeOverlaps(
      Array.from({ length: 400 }, () => ({ x: 50, y: 50 })),
      10,
    );

    expect(nearest(dots)).toBeGreaterThan(5);
    const radius = Math.max(...dots.map(({ x, y }) => Math.hypot(x - 50, y - 50)));
    expect(radius).toBeLessThan(130);
  });

  it("does not move existing dots when a dot is added", () => {
    const wanted = Array.from({ length: 50 }, (_, index) => ({ x: index % 7, y: index % 5 }));
    const before = removeOverlaps(wanted, 10);

    expect(removeOverlaps([...wanted, { x: 3, y: 3 }], 10).slice(0, 50)).toEqual(before);
  });
});
