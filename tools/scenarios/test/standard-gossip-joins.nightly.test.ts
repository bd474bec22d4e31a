import { describe, expect, it } from "vitest";
import { standardGossipConvergenceMs } from "./support/standard-gossip-joins.ts";

const seeds = Array.from({ length: 100 }, (_, index) => index + 1);

describe("plain spread of news, as in the reference", () => {
  it.each(seeds)(
    "makes 300 members that join at once agree within ten seconds (seed %i)",
    (seed) => {
      expect(standardGossipConvergenceMs(seed, 300)).toBeLessThanOrEqual(10_000);
    },
  );
});
