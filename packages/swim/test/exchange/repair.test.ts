import { describe, expect, it } from "vitest";
import { asked, entries, state } from "../support/push-pull-helpers.ts";
import { aliveOf, CoreHarness, type CoreHarnessSettings } from "../support/core-harness.ts";

/** The first regular exchange comes after half an hour, a repair in a small cluster after three minutes. */
const RARE = {
  eagerGossip: true,
  pushPullIntervalMs: 3_600_000,
  delegate: { mergeRemoteState: () => {} },
  environment: { random: () => 0.5 },
} as const;

/** How many exchanges begin in a minute in which a repair is requested ten times a second. */
function exchangeCount(settings: CoreHarnessSettings): number {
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
  it("add at most three exchanges to each regular one", () => {
    expect(exchangeCount({})).toBe(8);
  });

  it.each([
    ["a suspicion", { kind: "suspect", incarnation: 1, node: "self", from: "a" }, 1],
    ["a death", { kind: "dead", incarnation: 1, node: "self", from: "a" }, 1],
    ["a wrong record", aliveOf("self", 1, { incarnation: 5 }), 0],
  ] as const)("follow the refutation of an accusation only: %s", (_what, claim, count) => {
    const core = new CoreHarness(RARE);

    core.receive([aliveOf("a", 2), claim]);
    core.advance(200_000);

    expect(core.dialled()).toHaveLength(count);
  });

  it("are left out if there is nobody to ask", () => {
    const core = new CoreHarness(RARE);

    core.call(() => core.swim.requestRepair(core.nowMs));
    core.advance(200_000);

    expect(core.dialled()).toEqual([]);
  });

  it("do not make a member catch up, even if they bring a new member", () => {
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
    ["with the plain policy", { eagerGossip: false }, 2],
    ["if the layer above has no state", { delegate: {} }, 2],
    ["if exchanges are switched off", { pushPullIntervalMs: 0 }, 0],
  ])("add none %s", (_when, settings, count) => {
    expect(exchangeCount(settings)).toBe(count);
  });
});

describe("a state that the layer above asks for", () => {
  it("comes from one exchange, even if it brings a new member", () => {
    const core = new CoreHarness(RARE);
    core.dialWith(state(entries(40)));
    const sizes: number[] = [];

    core.call(() => core.swim.refreshState(core.nowMs, () => sizes.push(core.swim.memberCount)));
    core.answer(asked(core).streamId, state(entries(41)));
    core.advance(10_000);

    expect(sizes).toEqual([42]);
    expect(core.dialled()).toHaveLength(1);
  });

  it("does not come if there is nobody to ask", () => {
    const core = new CoreHarness(RARE);

    core.call(() => core.swim.refreshState(core.nowMs, () => expect.unreachable()));

    expect(core.dialled()).toEqual([]);
  });
});
