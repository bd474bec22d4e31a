import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { keepHeapSmall } from "../../src/standalone-binary/small-heap.ts";

const MIB = 1_048_576;
const [IDLE_CPU_MS, BUSY_CPU_MS] = [2, 5];
const HOUR_S = 3_600;

/** Watches a heap that each collection shrinks to 3 MiB, in 10 ms of CPU time. */
function watchedProcess() {
  let [bytes, cpuMs] = [3 * MIB, 0];
  const collect = vi.fn<() => void>(() => void ([bytes, cpuMs] = [3 * MIB, cpuMs + 10]));
  keepHeapSmall({ cpuMs: () => cpuMs, heapBytes: () => bytes, collect });
  function run(seconds: number, cpuMsPerSecond: number, heapBytes: number): void {
    for (let second = 0; second < seconds; second += 1) {
      [bytes, cpuMs] = [heapBytes, cpuMs + cpuMsPerSecond];
      vi.advanceTimersByTime(1_000);
    }
  }
  return { collect, run };
}

describe("keepHeapSmall", () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it("never collects in an idle agent, even if its heap grows", () => {
    const { collect, run } = watchedProcess();

    run(HOUR_S, IDLE_CPU_MS, 6 * MIB);

    expect(collect).not.toHaveBeenCalled();
  });

  it("collects in a busy agent, and once more after the events have expired", () => {
    const { collect, run } = watchedProcess();

    run(60, BUSY_CPU_MS, 6 * MIB);
    expect(collect).toHaveBeenCalled();

    run(15, IDLE_CPU_MS, 6 * MIB);
    collect.mockClear();
    run(45, IDLE_CPU_MS, 6 * MIB);
    expect(collect).not.toHaveBeenCalled();
    run(HOUR_S, IDLE_CPU_MS, 6 * MIB);
    expect(collect).toHaveBeenCalledOnce();
  });

  it.each([
    ["has not grown", 3 * MIB],
    ["is large", 20 * MIB],
    ["has an unknown size", Infinity],
  ])("does not pause a busy agent while its heap %s", (_, bytes) => {
    const { collect, run } = watchedProcess();

    run(HOUR_S, BUSY_CPU_MS, bytes);
    expect(collect).not.toHaveBeenCalled();

    run(60, BUSY_CPU_MS, 6 * MIB);
    expect(collect).toHaveBeenCalled();
  });
});
