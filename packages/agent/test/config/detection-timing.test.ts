import { describe, expect, it } from "vitest";
import { findConfigErrors } from "../../src/config/loading/config-validation.ts";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import { detectionTiming } from "../../src/config/detection-timing.ts";
import { ValueOrigins } from "../../src/config/loading/value-origin.ts";

function errorsOf(settings: object): readonly string[] {
  return findConfigErrors({ ...defaultAgentConfig, ...settings }, new ValueOrigins({}, []));
}

describe("the failure detection settings", () => {
  it.each([
    [{}, 1_000, 500, 4],
    [{ profile: "wan" }, 5_000, 3_000, 6],
    [{ profile: "local" }, 1_000, 200, 3],
    [{ profile: "wan", suspicionMultiplier: 3 }, 5_000, 3_000, 3],
    [{ profile: "wan", probeIntervalMs: 2_000 }, 2_000, 1_000, 6],
    [{ probeIntervalMs: 200 }, 200, 100, 4],
    [{ probeIntervalMs: 5_000, probeTimeoutMs: 3_000, suspicionMultiplier: 6 }, 5_000, 3_000, 6],
    [{ probeTimeoutMs: 500 }, 1_000, 500, 4],
    [{ probeIntervalMs: 250, probeTimeoutMs: 50, suspicionMultiplier: 3 }, 250, 50, 3],
  ])(
    "accept %j, and fill in the omitted values",
    (settings, probeIntervalMs, probeTimeoutMs, suspicionMultiplier) => {
      const timing = detectionTiming({ ...defaultAgentConfig, ...settings });

      expect(errorsOf(settings)).toEqual([]);
      expect(timing).toEqual({ probeIntervalMs, probeTimeoutMs, suspicionMultiplier });
    },
  );

  it.each([
    [{ probeIntervalMs: 199 }, "probe interval: 199ms. It must be between 200ms and 24h"],
    [{ probeIntervalMs: -1_000 }, "Invalid probe interval"],
    [{ probeIntervalMs: 90_000_000 }, "probe interval: 25h"],
    [{ probeTimeoutMs: 601 }, "probe timeout: 601ms. It must be between 1ms and 600ms"],
    [{ probeTimeoutMs: -1 }, "Invalid probe timeout"],
    [{ probeIntervalMs: 200, probeTimeoutMs: 121 }, "between 1ms and 120ms"],
    [{ suspicionMultiplier: 2 }, "multiplier: 2. It must be between 3 and 1000"],
    [{ suspicionMultiplier: 1_001 }, "multiplier: 1001"],
    [{ probeIntervalMs: 249, suspicionMultiplier: 3 }, "set suspicion_mult to 4"],
    [{ probeIntervalMs: 200, profile: "local" }, "set suspicion_mult to 4"],
    [{ probeIntervalMs: 200, profile: "fast" }, "Unknown profile"],
  ])("reject %j with one error", (settings, message) => {
    expect(errorsOf(settings)).toEqual([expect.stringContaining(message)]);
  });
});
