import type { Coordinate } from "@x/vivaldi";
import { describe, expect, it } from "vitest";
import { LatencyPlane, type Place } from "../../src/map/latency-plane.ts";

/**
 * Builds network coordinates for members in three data centres. The RTTs between the data centres
 * are 90, 160 and 220 ms, and members of the same data centre are 1 ms apart.
 */
function threeCentres(memberCount: number): Map<string, Coordinate> {
  const centres = [
    [0, 0, 0],
    [0.09, 0, 0],
    [-0.061, 0.148, 0],
  ];
  return new Map(
    Array.from({ length: memberCount }, (_, index): [string, Coordinate] => {
      const centre = centres[index % 3] ?? [];
      const jitter = ((index * 7) % 5) * 1e-5;
      const vector = [...centre.map((value) => value + jitter), 0, 0, 0, 0, 0];
      return [`m${index}`, { vector, error: 0.1, adjustment: 0, height: 0.0005 }];
    }),
  );
}

function distance(places: ReadonlyMap<string, Place>, one: string, other: string): number {
  const [a, b] = [places.get(one), places.get(other)];
  return a === undefined || b === undefined ? NaN : Math.hypot(a.x - b.x, a.y - b.y);
}

describe("LatencyPlane", () => {
  it("makes distances approximate RTTs in milliseconds", () => {
    const plane = new LatencyPlane();
    plane.update(threeCentres(90), 0);

    expect(distance(plane.places, "m0", "m1")).toBeCloseTo(91, -1);
    expect(distance(plane.places, "m0", "m2")).toBeCloseTo(161, -1);
    expect(distance(plane.places, "m0", "m3")).toBeLessThan(3);
  });

  it("does not move existing members when a member joins", () => {
    const plane = new LatencyPlane();
    plane.update(threeCentres(90), 0);
    const before = new Map(plane.places);
    const hasChanged = plane.update(threeCentres(91), 60_000);

    expect(hasChanged).toBe(true);
    expect(plane.places.size).toBe(91);
    for (const [name, place] of before) expect(plane.places.get(name)).toBe(place);
  });

  it("places a third data centre off the line between the first two", () => {
    const all = [...threeCentres(90)];
    const plane = new LatencyPlane();
    plane.update(new Map(all.filter((_, index) => index % 3 !== 2)), 0);
    plane.update(new Map(all), 1_000);

    expect(distance(plane.places, "m0", "m2")).toBeCloseTo(161, -1);
    expect(distance(plane.places, "m1", "m2")).toBeCloseTo(212, -1);
  });

  it("throttles new layouts after RTT changes and preserves the orientation", () => {
    const plane = new LatencyPlane();
    plane.update(threeCentres(60), 0);
    const before = new Map(plane.places);
    const doubled = new Map(
      [...threeCentres(60)].map(([name, coordinate]) => [
        name,
        { ...coordinate, vector: coordinate.vector.map((value) => -value * 2) },
      ]),
    );
    plane.update(doubled, 1_000);
    expect(plane.places.get("m1")).toBe(before.get("m1"));
    plane.update(doubled, 60_000);

    expect(distance(plane.places, "m0", "m1")).toBeCloseTo(181, -1);
    for (const [name, place] of before) {
      const now = plane.places.get(name);
      const along = place.x * (now?.x ?? 0) + place.y * (now?.y ?? 0);
      expect(along).toBeGreaterThan(0);
    }
  });

  it("places 2,000 members in under eight seconds", () => {
    const plane = new LatencyPlane();
    const startMs = performance.now();
    plane.update(threeCentres(2_000), 0);

    expect(plane.places.size).toBe(2_000);
    expect(performance.now() - startMs).toBeLessThan(8_000);
  });
});
