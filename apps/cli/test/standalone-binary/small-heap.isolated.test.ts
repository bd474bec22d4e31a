import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { keepHeapSmall } from "../../src/standalone-binary/small-heap.ts";

const MIB = 1_048_576;
const HOUR_MS = 3_600_000;

/** Watches a heap that each collection shrinks to its live size. */
function watchedHeap(liveBytes: number) {
  const heap = {
    bytes: liveBytes as number | undefined,
    byteCount: () => heap.bytes,
    collect: vi.fn(() => void (heap.bytes = liveBytes)),
  };
  keepHeapSmall(heap);
  return heap;
}

describe("keepHeapSmall", () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it("never collects the heap of an idle agent", () => {
    const heap = watchedHeap(3 * MIB);

    heap.bytes = 3.3 * MIB;
    vi.advanceTimersByTime(HOUR_MS);

    expect(heap.collect).not.toHaveBeenCalled();
  });

  it("collects a heap that has grown, and once more after the events have expired", () => {
    const heap = watchedHeap(3 * MIB);
    vi.advanceTimersByTime(HOUR_MS);

    heap.bytes = 6 * MIB;
    vi.advanceTimersByTime(60_000);
    expect(heap.collect).toHaveBeenCalledTimes(1);

    vi.advanceTimersByTime(HOUR_MS);
    expect(heap.collect).toHaveBeenCalledTimes(2);
  });

  it.each([
    ["large", 20 * MIB],
    ["of unknown size", undefined],
  ])("does not pause for a heap while it is %s", (_, bytes) => {
    const heap = watchedHeap(3 * MIB);

    heap.bytes = bytes;
    vi.advanceTimersByTime(HOUR_MS);
    expect(heap.collect).not.toHaveBeenCalled();

    heap.bytes = 6 * MIB;
    vi.advanceTimersByTime(HOUR_MS);
    expect(heap.collect).toHaveBeenCalled();
  });
});
