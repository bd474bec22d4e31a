import { describe, expect, it } from "vitest";
import { CoreHarness } from "../harness/core-harness.ts";
import { entries, state } from "../harness/push-pull-helpers.ts";

/** Accuses each group of peers in turn, and counts the push/pulls until its suspicions expire. */
function pushPullCounts(peerCount: number, groupSizes: readonly number[]): number[] {
  const core = new CoreHarness({ probeIntervalMs: 0, pushPullIntervalMs: 0 });
  const peers = entries(peerCount);
  core.dialWith(state(peers));
  core.advance(1_000);
  return groupSizes.map((size) => {
    const suspects = peers.splice(0, size);
    for (const { name } of suspects) {
      core.receive({ kind: "suspect", incarnation: 1, node: name, from: "x" });
    }
    while (suspects.some(({ name }) => core.swim.member(name)?.state === "suspect")) {
      core.advance(1_000);
    }
    const names = new Set(suspects.map(({ name }) => name));
    return core.reportsOf("push-pull-started").filter(({ name }) => names.has(name)).length;
  });
}

describe("unconfirmed suspicions", () => {
  it("each start a push/pull in a small cluster", () => {
    expect(pushPullCounts(30, [20])).toEqual([20]);
  });

  it("get their push/pull later if the rate limit has refused it", () => {
    expect(pushPullCounts(100, [60])).toEqual([60]);
  });

  it("start only a few push/pulls at a time in a large cluster", () => {
    const [burstCount, laterCount] = pushPullCounts(1_000, [300, 1]);

    expect(burstCount).toBeGreaterThan(0);
    expect(burstCount).toBeLessThanOrEqual(12);
    expect(laterCount).toBe(1);
  });
});
