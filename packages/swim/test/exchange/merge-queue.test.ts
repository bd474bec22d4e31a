import { describe, expect, it } from "vitest";
import { asked, entries, joined, state, stepUntilAnswered } from "../support/push-pull-helpers.ts";
import { CoreHarness } from "../support/core-harness.ts";
import { drainBroadcasts } from "../support/gossip-helpers.ts";

const HOUR_MS = 3_600_000;
/** The high slice limit makes even a large state merge in a single step. */
const WITH_GOSSIP = {
  gossipIntervalMs: 60_000,
  eagerGossip: true,
  mergeSliceLimit: 10_000,
} as const;

it.each([
  { eagerGossip: true, depth: 257 },
  { eagerGossip: false, depth: 601 },
])("a new member rebroadcasts the newest records with eager gossip, otherwise all: %j", (row) => {
  const core = joined(600, { ...WITH_GOSSIP, eagerGossip: row.eagerGossip });

  expect(core.swim.broadcastQueueDepth).toBe(row.depth);
});

describe("queued push/pull states", () => {
  const SLICED = { ...WITH_GOSSIP, pushPullIntervalMs: HOUR_MS, mergeSliceLimit: 10 } as const;

  /** Delivers a catch-up response while the core is still merging an inbound push/pull. */
  function mergesTwo(core: CoreHarness, catchUpRecordCount: number): void {
    core.advance(2_000);
    const { streamId } = asked(core);
    const { id } = core.dialWith(state(entries(300, 1_000)));
    stepUntilAnswered(core, id);
    // The state spans several slices, so both states are in the merge queue at the same time.
    core.answer(streamId, state(entries(catchUpRecordCount, 2_000)));
    core.advance(0);
  }

  it("are both forwarded", () => {
    const core = joined(40, SLICED);
    core.advance(1_000);
    drainBroadcasts(core);

    mergesTwo(core, 60);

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
