/**
 * Latency distributions for the simulated network.
 *
 * A latency model is plain data rather than a function, so that it can be loaded from a scenario
 * file and printed when a run fails.
 */
import type { SeededRandom } from "./seeded-random.ts";

/** A distribution of one-way latency. Members are indexed in the order they were added. */
export type LatencyModel =
  | { readonly kind: "constant"; readonly ms: number }
  | { readonly kind: "uniform"; readonly minMs: number; readonly maxMs: number }
  /**
   * A long-tailed distribution: `medianMs · e^(σ·N(0,1))`, capped at `maxMs` (default 100 × the
   * median).
   */
  | {
      readonly kind: "log-normal";
      readonly medianMs: number;
      readonly sigma: number;
      readonly maxMs?: number;
    }
  /**
   * A square matrix of measured RTTs, which are halved to get one-way latencies. Member `i` uses
   * row and column `i % size`, so the cluster may be larger than the matrix.
   */
  | { readonly kind: "rtt-matrix"; readonly rttMs: readonly (readonly number[])[] };

/** Samples the one-way latency of a packet, in ms. */
export type LatencySampler = (source: number, target: number, random: SeededRandom) => number;

/**
 * Validates a latency model and creates a sampler for it.
 *
 * @throws {RangeError} if a time is negative or not a number, or a matrix is empty or not square.
 */
export function latencySampler(model: LatencyModel): LatencySampler {
  switch (model.kind) {
    case "constant": {
      const ms = checkedMs("ms", model.ms);
      return () => ms;
    }
    case "uniform": {
      const minMs = checkedMs("minMs", model.minMs);
      const maxMs = checkedMs("maxMs", model.maxMs);
      if (maxMs < minMs) throw new RangeError(`maxMs ${maxMs} is less than minMs ${minMs}`);
      return (_source, _target, random) => random.between(minMs, maxMs);
    }
    case "log-normal": {
      const medianMs = checkedMs("medianMs", model.medianMs);
      const sigma = checkedMs("sigma", model.sigma);
      const maxMs = model.maxMs ?? medianMs * 100;
      return (_source, _target, random) =>
        Math.min(maxMs, medianMs * Math.exp(sigma * random.normal()));
    }
    case "rtt-matrix":
      return matrixSampler(model.rttMs);
  }
}

function matrixSampler(rows: readonly (readonly number[])[]): LatencySampler {
  const size = rows.length;
  if (size === 0) throw new RangeError("rttMs must have at least one row");
  const oneWayMs = new Float64Array(size * size);
  rows.forEach((row, source) => {
    if (row.length !== size) {
      throw new RangeError(`rttMs row ${source} has ${row.length} values, expected ${size}`);
    }
    row.forEach((rttMs, target) => {
      oneWayMs[source * size + target] = checkedMs("rttMs", rttMs) / 2;
    });
  });
  return (source, target) => oneWayMs[(source % size) * size + (target % size)] as number;
}

function checkedMs(name: string, value: number): number {
  if (!(value >= 0 && value < Infinity)) throw new RangeError(`${name} must be >= 0, got ${value}`);
  return value;
}
