import { describe, expect, it } from "vitest";
import { standardGossipConvergenceMs } from "./support/standard-gossip-joins.ts";

describe("standard gossip, as in memberlist", () => {
  // `standard-gossip-joins.nightly.test.ts` does the same with 300 members and 100 seeds.
  it.each([1, 2, 3, 4, 5])(
    "converges within ten seconds when 100 members join at once (seed %i)",
    (seed) => {
      expect(standardGossipConvergenceMs(seed, 100)).toBeLessThanOrEqual(10_000);
    },
  );
});
