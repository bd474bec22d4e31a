import { describe, expect, it } from "vitest";
import { asked, entries, state } from "../harness/push-pull-helpers.ts";
import { aliveOf, CoreHarness, type CoreHarnessSettings } from "../harness/core-harness.ts";

/**
 * Settings that keep periodic push/pulls out of the way: the first one starts after 30 minutes. In
 * a small cluster, a repair (an extra push/pull to recover a missed update) starts 3 minutes after
 * it is requested.
 */
const RARE = {
  eagerGossip: true,
  pushPullIntervalMs: 3_600_000,
  delegate: { mergeRemoteState: () => {} },
  environment: { random: () => 0.5 },
} as const;

/**
 * Calls `requestRepair` ten times per second for a minute, and returns how many push/pulls started
 * in that time, including the periodic ones.
 */
function pushPullCount(settings: CoreHarnessSettings): number {
  const delegate = { mergeRemoteState: () => {} };
  const core = new CoreHarness({
    eagerGossip: true,
    pushPullIntervalMs: 30_000,
    delegate,
    ...settings,
  });
  core.receive(aliveOf("a", 2));
  for (let count = 0; count < 600; count += 1) {
    core.call(() => core.swim.requestRepair(core.nowMs));
    core.advance(100);
  }
  return core.reportsOf("push-pull-started").length;
}

describe("repairs", () => {
  it("add at most three push/pulls per periodic push/pull", () => {
    expect(pushPullCount({})).toBe(8);
  });

  it.each([
    ["a suspicion", { kind: "suspect", incarnation: 1, node: "self", from: "a" }, 1],
    ["a death", { kind: "dead", incarnation: 1, node: "self", from: "a" }, 1],
    ["a wrong record", aliveOf("self", 1, { incarnation: 5 }), 0],
  ] as const)(
    "follow a refutation only if the claim was an accusation: %s",
    (_what, claim, count) => {
      const core = new CoreHarness(RARE);

      core.receive([aliveOf("a", 2), claim]);
      core.advance(200_000);

      expect(core.dialled()).toHaveLength(count);
    },
  );

  it("are skipped if there are no peers", () => {
    const core = new CoreHarness(RARE);

    core.call(() => core.swim.requestRepair(core.nowMs));
    core.advance(200_000);

    expect(core.dialled()).toEqual([]);
  });

  it("do not trigger catch-up even if they discover a new member", () => {
    const core = new CoreHarness({ ...RARE, streamTimeoutMs: 300_000 });
    core.dialWith(state(entries(40)));
    core.call(() => core.swim.requestRepair(core.nowMs));
    core.advance(400_000);

    core.answer(asked(core).streamId, state(entries(41)));
    core.advance(10_000);

    expect(core.swim.memberCount).toBe(42);
    expect(core.dialled()).toHaveLength(1);
  });

  it.each([
    ["with standard gossip", { eagerGossip: false }, 2],
    ["if the delegate has no state", { delegate: {} }, 2],
    ["if push/pull is disabled", { pushPullIntervalMs: 0 }, 0],
  ])("add no push/pulls %s", (_when, settings, count) => {
    expect(pushPullCount(settings)).toBe(count);
  });
});

describe("refreshState", () => {
  it("runs only one push/pull even if it discovers a new member", () => {
    const core = new CoreHarness(RARE);
    core.dialWith(state(entries(40)));
    const sizes: number[] = [];

    core.call(() => core.swim.refreshState(core.nowMs, () => sizes.push(core.swim.memberCount)));
    core.answer(asked(core).streamId, state(entries(41)));
    core.advance(10_000);

    expect(sizes).toEqual([42]);
    expect(core.dialled()).toHaveLength(1);
  });

  it("does nothing if there are no peers", () => {
    const core = new CoreHarness(RARE);

    core.call(() => core.swim.refreshState(core.nowMs, () => expect.unreachable()));

    expect(core.dialled()).toEqual([]);
  });
});
