import { describe, expect, it } from "vitest";
import { TimerTable } from "../../../src/core/timer-table.ts";
import { ManyChanges } from "../../../src/gossip/spread/many-changes.ts";

/** News at the time 0, in a cluster that had `before` members long ago. */
function changes(
  count: number,
  before: number,
  after: number,
  timers = new TimerTable(),
  sender = { mayCompress: true },
): ManyChanges {
  const many = new ManyChanges(timers, sender);
  many.note(before, -60_000);
  for (let index = 0; index < count; index += 1) many.note(after, 0);
  return many;
}

describe("ManyChanges", () => {
  it.each([
    ["a single join", 0, changes(1, 99, 100)],
    ["ten updates", 20, changes(10, 100, 100)],
    ["a hundred updates", 80, changes(100, 100, 100)],
    ["nine joins", 80, changes(9, 1, 10)],
    ["forty joins", 200, changes(39, 1, 40)],
    ["a thousand joins", 400, changes(999, 1, 1_000)],
  ])("pauses after %s for %i ms", (_what, pauseMs, many) => {
    expect(many.pauseMs(0)).toBe(pauseMs);
    expect(many.pauseMs(10_000)).toBe(0);
  });

  it("switches compression off for a second", () => {
    const [timers, sender] = [new TimerTable(), { mayCompress: true }];
    changes(1, 9, 10, timers, sender);
    expect(sender.mayCompress).toBe(true);

    changes(9, 1, 10, timers, sender).note(11, 100);
    timers.runDue(1_099);
    expect(sender.mayCompress).toBe(false);
    timers.runDue(1_100);
    expect(sender.mayCompress).toBe(true);
  });
});
