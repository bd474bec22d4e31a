import { describe, expect, it } from "vitest";
import { standardGossipConvergenceMs } from "./support/standard-gossip-joins.ts";

const seeds = Array.from({ length: 100 }, (_, index) => index + 1);

describe("standard gossip, as in memberlist", () => {
  it.each(seeds)("converges within ten seconds when 300 members join at once (seed %i)", (seed) => {
    expect(standardGossipConvergenceMs(seed, 300)).toBeLessThanOrEqual(10_000);
  });
});
