import { waitTimeoutMs } from "@x/test-support";
import { describe, expect, it, vi } from "vitest";
import { garbageCollector, IdleGc } from "../src/idle-gc.ts";

const mebibyte = 1_048_576;

/**
 * Feeds heap sizes to an `IdleGc`. Returns the cumulative number of garbage collections after each
 * size.
 */
function collectionCounts(...sizesMib: readonly number[]): number[] {
  let count = 0;
  const heap = new IdleGc(() => {
    count += 1;
  }, 12 * mebibyte);
  return sizesMib.map((size) => {
    heap.observe(size * mebibyte);
    return count;
  });
}

describe("IdleGc", () => {
  it("runs exactly two collections after the heap has grown and stabilised", () => {
    expect(collectionCounts(12, 60, 60, 61, 22, 22, 22)).toEqual([0, 0, 1, 2, 2, 2, 2]);
  });

  it("collects the garbage of a join that ends before the first sample", () => {
    expect(collectionCounts(60, 60, 60, 22, 22)).toEqual([0, 1, 2, 2, 2]);
  });

  it("does not collect while the heap size fluctuates", () => {
    expect(collectionCounts(12, 60, 50, 64, 48, 70)).toEqual([0, 0, 0, 0, 0, 0]);
  });

  it("does not collect after minor growth", () => {
    expect(collectionCounts(12, 27, 27, 27)).toEqual([0, 0, 0, 0]);
  });

  it("uses the heap size after a collection as the new baseline", () => {
    expect(collectionCounts(12, 60, 60, 60, 58, 58, 58, 75, 75, 75, 60)).toEqual([
      0, 0, 1, 2, 2, 2, 2, 2, 3, 4, 4,
    ]);
  });
});

/**
 * Returns a weak reference to an object that nothing else refers to. This is a separate function so
 * that the test's own stack frame cannot keep the object alive.
 */
function unreachableObject(): WeakRef<object> {
  return new WeakRef({});
}

describe("garbageCollector", () => {
  it("collects unreachable objects", async () => {
    const collect = garbageCollector();
    const dropped = unreachableObject();

    // Retry, because a WeakRef retains its target until the current task ends. Assert on a boolean,
    // because a failed assertion on the object would retain it even longer.
    await vi.waitFor(() => {
      collect?.();
      expect(dropped.deref() === undefined).toBe(true);
    }, waitTimeoutMs);
  });
});
