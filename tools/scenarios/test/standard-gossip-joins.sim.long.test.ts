import { describe, expect, it } from "vitest";
import { standardGossipConvergenceMs } from "./support/standard-gossip-joins.ts";

describe("plain spread of news, as in the reference", () => {
  // `standard-gossip-joins.nightly.test.ts` does the same with 300 members and 100 seeds.
  it.each([1, 2, 3, 4, 5])(
    "makes 100 members that join at once agree within ten seconds (seed %i)",
    (seed) => {
      expect(standardGossipConvergenceMs(seed, 100)).toBeLessThanOrEqual(10_000);
    },
  );
});
