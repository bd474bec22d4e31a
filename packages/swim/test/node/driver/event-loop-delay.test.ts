import { describe, expect, it } from "vitest";
import { LoopDelayMeter } from "../../../src/node/driver/event-loop-delay.ts";

describe("LoopDelayMeter", () => {
  it("starts with all statistics at zero", () => {
    expect(new LoopDelayMeter().stats).toEqual({
      lastMs: 0,
      meanMs: 0,
      maxMs: 0,
      sampleCount: 0,
    });
  });

  it("tracks the last delay, the maximum and a moving average", () => {
    const meter = new LoopDelayMeter();
    for (const delayMs of [8, 16, 0]) meter.observe(delayMs);

    expect(meter.stats).toEqual({ lastMs: 0, meanMs: 7.875, maxMs: 16, sampleCount: 3 });
  });

  it("counts a timer that fires slightly too early as on time", () => {
    const meter = new LoopDelayMeter();
    meter.observe(-0.4);

    expect(meter.stats).toEqual({ lastMs: 0, meanMs: 0, maxMs: 0, sampleCount: 1 });
  });
});
