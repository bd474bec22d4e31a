import { describe, expect, it } from "vitest";
import { seeds } from "@x/simulator";
import { Cluster } from "../support/cluster.ts";

const MEMBER_COUNT = 18;
const BETWEEN_REGIONS_MS = [
  [0.5, 80, 150],
  [80, 0.5, 220],
  [150, 220, 0.5],
] as const;
const rttMs = BETWEEN_REGIONS_MS.map((row) => [...row]);

describe("Coordinates in three regions", () => {
  it.each(seeds(3))(
    "rank the regions by RTT at every member after two minutes (seed %i)",
    (seed) => {
      const network = { latency: { kind: "rtt-matrix", rttMs } } as const;
      const cluster = new Cluster({ seed, memberCount: MEMBER_COUNT, network }).form();

      cluster.simulation.runFor(120_000);

      for (const [own, from] of cluster.names.entries()) {
        const estimates = cluster.names.map((to, other) => ({
          trueMs: rttMs[own % 3]?.[other % 3] as number,
          estimatedMs: cluster.core(from).rttMs(from, to) as number,
        }));
        const order = estimates
          .sort((a, b) => a.estimatedMs - b.estimatedMs)
          .map(({ trueMs }) => trueMs);
        expect(order).toEqual(order.toSorted((a, b) => a - b));
      }
    },
  );
});
