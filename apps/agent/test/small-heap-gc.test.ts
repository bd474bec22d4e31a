import { describe, expect, it } from "vitest";
import { SmallHeapGc } from "../src/small-heap-gc.ts";

const MIB = 1_048_576;
/** Events per second. */
const [IDLE, BUSY] = [0.5, 10];
const HOUR_S = 3_600;

/** Returns a function that lets time pass, and counts the collections. */
function sampledProcess(intervalS: number) {
  let [nowMs, eventCount, count] = [0, 0, 0];
  const gc = new SmallHeapGc({
    nowMs: () => nowMs,
    activityCount: () => eventCount,
    collect: () => void (count += 1),
  });
  return (seconds: number, eventsPerSecond: number, heapBytes = 6 * MIB): number => {
    count = 0;
    for (let passed = 0; passed < seconds; passed += intervalS) {
      nowMs += intervalS * 1_000;
      eventCount += intervalS * eventsPerSecond;
      gc.observe(heapBytes);
    }
    return count;
  };
}

describe.each([1, 10])("SmallHeapGc with a sample every %i s", (intervalS) => {
  it("never collects in an idle agent", () => {
    const collectionsIn = sampledProcess(intervalS);

    expect(collectionsIn(intervalS, 50 / intervalS)).toBe(0);
    expect(collectionsIn(HOUR_S, IDLE)).toBe(0);
  });

  it("collects in a busy agent, and once more after the events have expired", () => {
    const collectionsIn = sampledProcess(intervalS);

    expect(collectionsIn(90, BUSY)).toBeGreaterThan(1);
    expect(collectionsIn(60, IDLE)).toBe(0);
    expect(collectionsIn(HOUR_S, IDLE)).toBe(1);
  });

  it("does not collect for every sample of a metrics sink", () => {
    expect(sampledProcess(intervalS)(60, BUSY)).toBeLessThan(10);
  });

  it("does not pause for a large heap, but collects once it has shrunk", () => {
    const collectionsIn = sampledProcess(intervalS);

    expect(collectionsIn(HOUR_S, BUSY, 20 * MIB)).toBe(0);
    expect(collectionsIn(HOUR_S, IDLE, 20 * MIB)).toBe(0);
    expect(collectionsIn(HOUR_S, IDLE)).toBe(1);
  });
});
