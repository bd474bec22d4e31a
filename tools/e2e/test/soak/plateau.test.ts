import { describe, expect, it } from "vitest";
import { TOLERANCES, trendOf } from "./plateau.ts";

/** An hour of bursts. */
const LENGTH = 120;

const series = (valueAt: (burst: number) => number): number[] =>
  Array.from({ length: LENGTH }, (_, burst) => valueAt(burst));
/** The garbage that a collector has yet to free, in MiB. */
const sawtooth = (burst: number): number => 2 * (burst % 7);
const memoryHasPlateau = (valueAt: (burst: number) => number): boolean =>
  trendOf(series(valueAt), TOLERANCES.privateMiB).hasPlateau;

describe("the plateau rule", () => {
  it("accepts a heap that grows while it warms up", () => {
    expect(memoryHasPlateau((burst) => 10 + Math.min(burst, 40) + sawtooth(burst))).toBe(true);
  });

  it("accepts a few late spikes", () => {
    expect(memoryHasPlateau((burst) => (burst > 114 ? 200 : 40))).toBe(true);
  });

  it("rejects a leak that is far smaller per burst than the noise", () => {
    expect(memoryHasPlateau((burst) => 30 + 0.2 * burst + sawtooth(burst))).toBe(false);
  });

  it("rejects a leak that starts late", () => {
    expect(memoryHasPlateau((burst) => 30 + Math.max(0, burst - 80))).toBe(false);
  });

  it("rejects a descriptor that leaks in every fifth burst", () => {
    const descriptors = series((burst) => 24 + Math.floor(burst / 5));

    expect(trendOf(descriptors, TOLERANCES.descriptors).hasPlateau).toBe(false);
  });

  it("throws for a series that is too short to judge", () => {
    expect(() => trendOf([1, 2, 3], TOLERANCES.threads)).toThrow("at least 9 values, got 3");
  });
});
