import { describe, expect, it } from "vitest";
import { TimerTable } from "../../../src/core/timer-table.ts";
import { ChurnThrottle } from "../../../src/gossip/strategies/churn-throttle.ts";

/** News at the time 0, in a cluster that had `before` members long ago. */
function changes(
  count: number,
  before: number,
  after: number,
  timers = new TimerTable(),
  sender = { mayCompress: true },
): ChurnThrottle {
  const many = new ChurnThrottle(timers, sender);
  many.note(before, -60_000);
  for (let index = 0; index < count; index += 1) many.note(after, 0);
  return many;
}

describe("ManyChanges", () => {
  const pauseAfter = (count: number, before: number, after: number): number =>
    changes(count, before, after).batchDelayMs(0);

  it("lets a single change leave at once, and so one after a quiet time", () => {
    expect(pauseAfter(1, 99, 100)).toBe(0);
    expect(changes(100, 1, 100).batchDelayMs(10_000)).toBe(0);
  });

  it("pauses the longer the more updates there are, but for less than a tenth of a second", () => {
    const [few, many] = [pauseAfter(10, 100, 100), pauseAfter(500, 100, 100)];

    expect(few).toBeGreaterThan(10);
    expect(many).toBeGreaterThan(few);
    expect(many).toBeLessThan(100);
  });

  it("pauses longer for joins, the more so the larger the cluster, but at most for 400 ms", () => {
    const [small, larger] = [pauseAfter(9, 1, 10), pauseAfter(39, 1, 40)];

    expect(small).toBeGreaterThan(2 * pauseAfter(10, 10, 10) + 20);
    expect(larger).toBeGreaterThan(small);
    expect(pauseAfter(999, 1, 1_000)).toBe(400);
  });

  it("pauses as for updates once the cluster has stopped growing", () => {
    const many = changes(999, 1, 1_000);

    expect(many.batchDelayMs(300)).toBe(400);
    expect(many.batchDelayMs(600)).toBeLessThan(100);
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
