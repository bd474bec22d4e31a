import { describe, expect, it } from "vitest";
import { asked, entries, joined, state, stepUntilAnswered } from "../harness/push-pull-helpers.ts";
import { CoreHarness } from "../harness/core-harness.ts";
import { drainBroadcasts } from "../harness/gossip-helpers.ts";

const HOUR_MS = 3_600_000;
/**
 * Settings that enable eager gossip. `mergeSliceLimit` is so high that even a large push/pull state
 * is merged in a single step.
 */
const WITH_GOSSIP = {
  gossipIntervalMs: 60_000,
  eagerGossip: true,
  mergeSliceLimit: 10_000,
} as const;

it.each([
  { eagerGossip: true, depth: 257 },
  { eagerGossip: false, depth: 601 },
])(
  "a new member rebroadcasts only the newest records with eager gossip, and all records without it: %j",
  (row) => {
    const core = joined(600, { ...WITH_GOSSIP, eagerGossip: row.eagerGossip });

    expect(core.swim.broadcastQueueDepth).toBe(row.depth);
  },
);

describe("queued push/pull states", () => {
  const SLICED = { ...WITH_GOSSIP, pushPullIntervalMs: HOUR_MS, mergeSliceLimit: 10 } as const;

  /**
   * Puts two push/pull states in the merge queue: an inbound request with 300 records, followed by
   * the response to the catch-up push/pull that the core starts shortly after joining.
   */
  function queueTwoStates(core: CoreHarness, catchUpRecordCount: number): void {
    core.advance(2_000);
    const { streamId } = asked(core);
    const { id } = core.dialWith(state(entries(300, 1_000)));
    stepUntilAnswered(core, id);
    // The inbound state is merged ten records at a time, so it is still queued when this response
    // arrives.
    core.answer(streamId, state(entries(catchUpRecordCount, 2_000)));
    core.advance(0);
  }

  it("are both forwarded", () => {
    const core = joined(40, SLICED);
    core.advance(1_000);
    drainBroadcasts(core);

    queueTwoStates(core, 60);

    expect(core.swim.broadcastQueueDepth).toBe(300 + 60);
  });

  it("are merged in the order of arrival, in slices", () => {
    const core = new CoreHarness({ mergeSliceLimit: 10 });
    const steps: number[] = [];
    const step = (): void => {
      core.call(() => core.swim.handleTimeout(core.nowMs));
      steps.push(core.swim.memberCount - 1);
    };

    const { id } = core.dialWith(state(entries(25)));
    stepUntilAnswered(core, id);
    steps.push(core.swim.memberCount - 1);
    step();
    core.dialWith(state(entries(10, 100)));
    step();
    step();
    step();

    expect(steps).toEqual([0, 10, 20, 25, 35]);
    expect(core.swim.nextDeadlineMs()).toBeGreaterThan(core.nowMs);
    expect(core.reportsOf("push-pull-merged").map((report) => report.memberCount)).toEqual([
      25, 10,
    ]);
  });

  it("are merged at once if they are not larger than a slice", () => {
    const core = new CoreHarness({ mergeSliceLimit: 10 });

    core.dialWith(state(entries(10)));

    expect(core.swim.memberCount).toBe(11);
    expect(core.swim.nextDeadlineMs()).toBeGreaterThan(core.nowMs);
  });
});
