import { describe, expect, it } from "vitest";
import { SmallHeapGc } from "../src/small-heap-gc.ts";

const MIB = 1_048_576;
/** CPU time per second. */
const [IDLE_MS, BUSY_MS] = [2, 5];
const HOUR_S = 3_600;

/** Returns a function that lets time pass, and counts the collections, which take 15 ms each. */
function sampledProcess(intervalS: number) {
  let [nowMs, cpuMs, count] = [0, 0, 0];
  const gc = new SmallHeapGc({
    nowMs: () => nowMs,
    cpuMs: () => cpuMs,
    collect: () => void ([count, cpuMs] = [count + 1, cpuMs + 15]),
  });
  return (seconds: number, cpuMsPerSecond: number, heapBytes = 6 * MIB): number => {
    count = 0;
    for (let passed = 0; passed < seconds; passed += intervalS) {
      nowMs += intervalS * 1_000;
      cpuMs += intervalS * cpuMsPerSecond;
      gc.observe(heapBytes);
    }
    return count;
  };
}

describe.each([1, 10])("SmallHeapGc with a sample every %i s", (intervalS) => {
  it("never collects in an idle agent", () => {
    const collectionsIn = sampledProcess(intervalS);

    expect(collectionsIn(intervalS, 50 / intervalS)).toBe(0);
    expect(collectionsIn(HOUR_S, IDLE_MS)).toBe(0);
  });

  it("collects in a busy agent, and once more after the events have expired", () => {
    const collectionsIn = sampledProcess(intervalS);

    expect(collectionsIn(90, BUSY_MS)).toBeGreaterThan(1);
    expect(collectionsIn(60, IDLE_MS)).toBe(0);
    expect(collectionsIn(HOUR_S, IDLE_MS)).toBe(1);
  });

  it("does not collect for every sample of a metrics sink", () => {
    expect(sampledProcess(intervalS)(60, BUSY_MS)).toBeLessThan(10);
  });

  it("does not pause for a large heap", () => {
    const collectionsIn = sampledProcess(intervalS);

    expect(collectionsIn(HOUR_S, BUSY_MS, 20 * MIB)).toBe(0);
    expect(collectionsIn(HOUR_S, IDLE_MS, 20 * MIB)).toBe(0);
  });
});
