/**
 * Runs the convergence simulations of coordinates specification §7. The thresholds in HashiCorp
 * Serf's own tests hold for only one random seed. These tests therefore compare against the
 * distribution of HashiCorp Serf's error over 1,000 seeds.
 */
import { describe, expect, it } from "vitest";
import { seeds } from "@x/simulator";
import type { VivaldiOptions } from "@x/vivaldi";
import { defaultVivaldiOptions, referenceVivaldiOptions } from "@x/vivaldi";
import type { LatencyMatrix } from "./support/latency-matrices.ts";
import {
  gridMatrix,
  heightMatrix,
  lineMatrix,
  randomMatrix,
  splitMatrix,
} from "./support/latency-matrices.ts";
import type { Accuracy } from "./support/simulated-population.ts";
import { Population, medianOf } from "./support/simulated-population.ts";

interface Spread {
  readonly network: string;
  readonly truth: LatencyMatrix;
  readonly dimensionality: number;
  /**
   * HashiCorp Serf's mean error (`mean`) and maximum error (`max`), as percentiles across seeds.
   */
  readonly mean: { readonly p50: number; readonly p99: number };
  readonly max: { readonly p50: number; readonly p99: number };
}

const spreads: readonly Spread[] = [
  {
    network: "Line",
    truth: lineMatrix(),
    dimensionality: 8,
    mean: { p50: 0.00227, p99: 0.00477 },
    max: { p50: 0.0117, p99: 0.0278 },
  },
  {
    network: "Grid",
    truth: gridMatrix(),
    dimensionality: 8,
    mean: { p50: 0.00152, p99: 0.00233 },
    max: { p50: 0.0123, p99: 0.0329 },
  },
  {
    network: "Split",
    truth: splitMatrix(),
    dimensionality: 8,
    mean: { p50: 0.000056, p99: 0.00562 },
    max: { p50: 0.00038, p99: 0.0478 },
  },
  {
    network: "Height",
    truth: heightMatrix(),
    dimensionality: 2,
    mean: { p50: 0.00326, p99: 0.00489 },
    max: { p50: 0.0583, p99: 0.1195 },
  },
  {
    network: "Random",
    truth: randomMatrix(),
    dimensionality: 8,
    mean: { p50: 0.0506, p99: 0.0633 },
    max: { p50: 0.247, p99: 0.421 },
  },
];

function converge(spread: Spread, options: VivaldiOptions, seed: number): Population {
  const { truth, dimensionality } = spread;
  const population = new Population({
    seed,
    truth,
    optionsOf: () => ({ ...options, dimensionality }),
  });
  population.run(1000);
  return population;
}

function accuracies(spread: Spread, options: VivaldiOptions, count: number): readonly Accuracy[] {
  return seeds(count).map((seed) => converge(spread, options, seed).accuracy());
}

describe(
  "referenceVivaldiOptions converges like HashiCorp Serf over 100 seeds",
  { timeout: 300_000 },
  () => {
    it.each(spreads)("$network", (spread) => {
      const results = accuracies(spread, referenceVivaldiOptions, 100);

      // Of 100 seeds, about one should exceed the 99th percentile of the mean error, and about one
      // that of the maximum error. Allow three in total.
      const beyond = results.filter(
        ({ mean, max }) => mean > spread.mean.p99 || max > spread.max.p99,
      );
      expect(beyond.length).toBeLessThanOrEqual(3);
      expect(medianOf(results.map(({ mean }) => mean))).toBeLessThanOrEqual(spread.mean.p50 * 1.05);
      expect(medianOf(results.map(({ max }) => max))).toBeLessThanOrEqual(spread.max.p50 * 1.05);
    });
  },
);

describe("Convergence of the default settings over 12 seeds", { timeout: 300_000 }, () => {
  it.each(spreads.filter(({ network }) => network !== "Split"))(
    "$network: every seed is more accurate than HashiCorp Serf's median",
    (spread) => {
      const results = accuracies(spread, defaultVivaldiOptions, 12);

      expect(Math.max(...results.map(({ mean }) => mean))).toBeLessThan(spread.mean.p50);
      expect(Math.max(...results.map(({ max }) => max))).toBeLessThan(spread.max.p99);
    },
  );

  it("Split: every seed has a mean error below 2 %, where HashiCorp Serf is nearly exact", () => {
    const [split] = spreads.filter(({ network }) => network === "Split");
    if (split === undefined) expect.fail("Split is in the table");

    const results = accuracies(split, defaultVivaldiOptions, 12);

    expect(Math.max(...results.map(({ mean }) => mean))).toBeLessThan(0.02);
    expect(Math.max(...results.map(({ max }) => max))).toBeLessThan(0.25);
  });
});

describe.each([
  ["reference", referenceVivaldiOptions],
  ["default", defaultVivaldiOptions],
])("With %s settings", (_name, options) => {
  it("only the member that is far from all peers gets a large height (coordinates specification §7, Height)", () => {
    const [height] = spreads.filter(({ network }) => network === "Height");
    if (height === undefined) expect.fail("Height is in the table");

    const [high, ...flat] = converge(height, options, 1).clients.map(
      ({ coordinate }) => coordinate.height,
    );

    expect(high).toBeGreaterThan(0.97 * 0.1);
    expect(Math.max(...flat)).toBeLessThan(0.05 * 0.1);
  });

  it("gravity pulls an off-centre cluster towards the origin (coordinates specification §7, Drift)", () => {
    const ratios = seeds(options === referenceVivaldiOptions ? 9 : 3).map((seed) =>
      driftRatio(options, seed),
    );

    expect(medianOf(ratios)).toBeLessThanOrEqual(0.8);
    expect(Math.max(...ratios)).toBeLessThanOrEqual(0.83);
  });
});

/**
 * Simulates four members that start off-centre. Returns the fraction of the cluster's distance from
 * the origin that remains after 10,000 cycles.
 */
function driftRatio(options: VivaldiOptions, seed: number): number {
  const side = 0.5;
  const truth: LatencyMatrix = { size: 4, rttSeconds: new Float64Array(16).fill(side) };
  truth.rttSeconds[2] = truth.rttSeconds[8] = Math.SQRT2 * side;
  const population = new Population({
    seed,
    truth,
    optionsOf: () => ({ ...options, dimensionality: 2 }),
  });
  const corners = [
    [0, 0],
    [0, side],
    [side, side],
    [side, side],
  ];
  population.clients.forEach((client, member) => {
    client.setCoordinate({
      vector: corners[member] ?? [],
      error: 1.5,
      adjustment: 0,
      height: 0.00001,
    });
  });

  population.run(1000);
  const before = centreOffset(population);
  population.run(10_000);
  return centreOffset(population) / before;
}

function centreOffset(population: Population): number {
  const middle = [0, 1].map((axis) => {
    const values = population.clients.map(({ coordinate }) => coordinate.vector[axis] ?? 0);
    return (Math.min(...values) + Math.max(...values)) / 2;
  });
  return Math.hypot(...middle);
}
