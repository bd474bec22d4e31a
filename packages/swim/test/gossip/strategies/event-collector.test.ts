import { describe, expect, it } from "vitest";
import { EventCollector } from "../../../src/gossip/strategies/event-collector.ts";

/** Returns a collector that has seen `perSecond` events per second for three seconds. */
function collectorAt(perSecond: number): EventCollector {
  const collector = new EventCollector();
  for (let index = 0; index < 3 * perSecond; index += 1) {
    collector.note(1, (index * 1_000) / perSecond);
  }
  return collector;
}

describe("EventCollector", () => {
  it("is used above about 16 events per second, and starts batching at a slightly lower rate", () => {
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

  it("increases the batch delay with the event rate, up to 200 ms", () => {
    const [few = 0, more = 0, most] = [20, 100, 1_000].map((perSecond) =>
      collectorAt(perSecond).batchDelayMs(3_000),
    );

    expect(few).toBeGreaterThan(20);
    expect(more).toBeGreaterThan(few);
    expect(most).toBe(200);
  });

  it("is full after a few packets of events, until the next round", () => {
    const collector = new EventCollector();

    expect(Array.from({ length: 10 }, () => collector.addToBatch(10))).toContain(true);
    collector.noteRound();
    expect(collector.addToBatch(10)).toBe(false);
  });

  it("assumes that a batch is in flight only shortly after a high event rate", () => {
    expect(collectorAt(1).mayHaveBatchInFlight(3_000)).toBe(false);
    expect([3_500, 9_000].map((nowMs) => collectorAt(100).mayHaveBatchInFlight(nowMs))).toEqual([
      true,
      false,
    ]);
  });

  it("skips periodic rounds only while events arrive steadily through the tree", () => {
    const busy = collectorAt(10);
    expect(busy.skipsRound(200, 3_000)).toBe(false);
    busy.noteTreeTraffic(3_000);

    expect([busy.skipsRound(200, 3_200), busy.skipsRound(200, 3_201)]).toEqual([true, false]);

    const calm = collectorAt(1);
    calm.noteTreeTraffic(3_000);
    expect(calm.skipsRound(200, 3_000)).toBe(false);
  });
});
