import { describe, expect, it } from "vitest";
import { EventCollector } from "../../../src/gossip/strategies/event-collector.ts";

/** After three seconds with so many events per second. */
function collectorAt(perSecond: number): EventCollector {
  const collector = new EventCollector();
  for (let index = 0; index < 3 * perSecond; index += 1) {
    collector.note(1, (index * 1_000) / perSecond);
  }
  return collector;
}

describe("Collector", () => {
  it("is used from about sixteen events per second on, and gathers a little earlier", () => {
    const rates = [1, 10, 14, 20, 100].map((perSecond) => {
      const collector = collectorAt(perSecond);
      return [collector.isBatching(3_000), collector.isUsed(3_000)];
    });

    expect(rates).toEqual([
      [false, false],
      [false, false],
      [true, false],
      [true, true],
      [true, true],
    ]);
  });

  it("waits the longer the more events there are, up to 200 ms", () => {
    const [few = 0, more = 0, most] = [20, 100, 1_000].map((perSecond) =>
      collectorAt(perSecond).batchDelayMs(3_000),
    );

    expect(few).toBeGreaterThan(20);
    expect(more).toBeGreaterThan(few);
    expect(most).toBe(200);
  });

  it("does not wait for more than a few packets of events, counted since the last round", () => {
    const collector = new EventCollector();

    expect(Array.from({ length: 10 }, () => collector.isFullWith(10))).toContain(true);
    collector.noteRound();
    expect(collector.isFullWith(10)).toBe(false);
  });

  it("expects events back only shortly after there were many", () => {
    expect(collectorAt(1).mayHaveBatchInFlight(3_000)).toBe(false);
    expect([3_500, 9_000].map((nowMs) => collectorAt(100).mayHaveBatchInFlight(nowMs))).toEqual([
      true,
      false,
    ]);
  });

  it("replaces regular rounds only while there are some events, and the ring brings them", () => {
    const busy = collectorAt(10);
    expect(busy.skipsRound(200, 3_000)).toBe(false);
    busy.noteTreeTraffic(3_000);

    expect([busy.skipsRound(200, 3_200), busy.skipsRound(200, 3_201)]).toEqual([true, false]);

    const calm = collectorAt(1);
    calm.noteTreeTraffic(3_000);
    expect(calm.skipsRound(200, 3_000)).toBe(false);
  });
});
