import { describe, expect, it } from "vitest";
import { aliveOf, LoneCore, type LoneCoreSettings } from "../support/lone-core.ts";

/** How many exchanges begin in a minute in which a repair is requested ten times a second. */
function exchangeCount(settings: LoneCoreSettings): number {
  const delegate = { mergeRemoteState: () => {} };
  const core = new LoneCore({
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
    ["with the plain policy", { eagerGossip: false }, 2],
    ["if the layer above has no state", { delegate: {} }, 2],
    ["if exchanges are switched off", { pushPullIntervalMs: 0 }, 0],
  ])("add none %s", (_when, settings, count) => {
    expect(exchangeCount(settings)).toBe(count);
  });
});
