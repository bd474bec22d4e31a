import { describe, expect, it } from "vitest";
import { RateMeter } from "../../src/core/rate-meter.ts";

describe("RateMeter", () => {
  it("sums simultaneous events and halves the sum every half-life", () => {
    const meter = new RateMeter(500);
    meter.note(100);
    meter.note(100, 19);

    expect([100, 600, 1_100].map((nowMs) => meter.amount(nowMs))).toEqual([20, 10, 5]);
  });

  it("at a steady rate, converges to the number of events that occur in 1.44 half-lives", () => {
    const meter = new RateMeter(500);
    for (let nowMs = 0; nowMs <= 100_000; nowMs += 10) meter.note(nowMs);

    expect(meter.amount(100_005)).toBeCloseTo(72, 0);
  });
});
