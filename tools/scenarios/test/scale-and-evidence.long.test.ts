import { describe, expect, it } from "vitest";
import { idealLastMs } from "../src/evidence/epidemic-evidence.ts";
import { slowMembers } from "../src/evidence/lifeguard-evidence.ts";
import { quantile } from "../src/measurements.ts";
import { meanRttMs } from "../src/run-scenario.ts";
import { measureScale } from "../src/scale.ts";
import { plotHtml } from "../src/svg-plot.ts";

describe("scale", () => {
  it("measures cluster formation, idle speed and crash detection", () => {
    const figures = measureScale(12);

    expect(figures.formedCpuS).toBeGreaterThan(0);
    expect(figures.knownToAllS).toBeGreaterThan(1);
    expect(figures.steadySpeed).toBeGreaterThan(1);
  });
});

describe("slow members (Lifeguard §V)", () => {
  it("cause at least 50 times fewer false positives with Lifeguard than without", () => {
    const scenario = { seed: 1, members: 40, slow: 5, durationMs: 40_000 };
    const withoutLifeguard = { awarenessMaxMultiplier: 1, suspicionMaxTimeoutMultiplier: 1 };

    const bySwim = slowMembers({ ...scenario, swim: withoutLifeguard }).all;
    const byLifeguard = slowMembers({ ...scenario, swim: {} }).all;

    expect(bySwim).toBeGreaterThanOrEqual(50);
    expect(byLifeguard).toBeLessThanOrEqual(bySwim / 50);
  });
});

describe("measurement helpers", () => {
  it("predict that ideal gossip reaches 1,000 members in about five ticks", () => {
    expect(idealLastMs(1_000, { runs: 3 })).toBeGreaterThan(700);
    expect(idealLastMs(1_000, { runs: 3 })).toBeLessThan(1_300);
  });

  it("calculate the mean round trip of every latency model", () => {
    expect(meanRttMs({ kind: "constant", ms: 3 })(0, 1)).toBe(6);
    expect(meanRttMs({ kind: "uniform", minMs: 2, maxMs: 4 })(0, 1)).toBe(6);
    expect(
      meanRttMs({
        kind: "rtt-matrix",
        rttMs: [
          [0, 9],
          [9, 0],
        ],
      })(2, 3),
    ).toBe(9);
  });

  it("calculate quantiles", () => {
    expect(quantile([3, 1, 2], 0.5)).toBe(2);
    expect(quantile([], 0.5)).toBeNaN();
  });

  it("render an escaped placeholder for an empty plot", () => {
    const plot = { title: "t", xLabel: "x", yLabel: "y", series: [], empty: "nothing <yet>" };

    expect(plotHtml(plot)).toContain("nothing &lt;yet&gt;");
  });
});
