/**
 * Idle-time garbage collection, which returns memory to the operating system after a large join.
 *
 * V8 collects garbage only while a program allocates. An idle agent allocates almost nothing, so
 * the 40 MB of garbage from joining 10,000 members would stay for hours. We therefore force a
 * collection when the heap has grown substantially and then stabilised. It takes two passes of 10
 * to 40 ms each: the first marks pages as free, and the second releases them.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** The minimum heap growth that justifies a garbage collection pause. */
const MIN_GROWTH_BYTES = 16 * 1_048_576;
/** The heap counts as stable if two consecutive samples differ by at most this many bytes. */
const IDLE_TOLERANCE_BYTES = 4 * 1_048_576;

/** Decides when to force a garbage collection, based on periodic samples of the heap size. */
export class IdleGc {
  readonly #collect: () => void;
  #lastBytes = Infinity;
  /**
   * The heap size that growth is measured from: the size before the startup join, or the first
   * sample after the last forced collection.
   */
  #baselineBytes: number | undefined;
  #needsSecondPass = false;

  /**
   * @param collect - collects all garbage synchronously.
   * @param baselineBytes - the total heap size before the startup join.
   */
  constructor(collect: () => void, baselineBytes: number) {
    this.#baselineBytes = baselineBytes;
    this.#collect = collect;
  }

  /**
   * Records a sample of the heap size, and forces a collection if the heap has grown and
   * stabilised.
   *
   * @param heapBytes - the total heap size, including unused pages.
   */
  observe(heapBytes: number): void {
    const isStable = Math.abs(heapBytes - this.#lastBytes) <= IDLE_TOLERANCE_BYTES;
    this.#lastBytes = heapBytes;
    if (this.#needsSecondPass) {
      this.#needsSecondPass = false;
      this.#collect();
      // The heap takes a while to shrink after a collection, so measure future growth from the next
      // sample instead of this one.
      this.#baselineBytes = undefined;
      return;
    }
    this.#baselineBytes ??= heapBytes;
    if (!isStable || heapBytes < this.#baselineBytes + MIN_GROWTH_BYTES) return;
    this.#collect();
    this.#needsSecondPass = true;
  }
}

/** Returns a function that forces a full garbage collection, or `undefined` on Bun. */
export function garbageCollector(): (() => void) | undefined {
  // Bun does not use V8. `small-heap-gc.ts` looks after its heap.
  if (process.versions["bun"] !== undefined) return undefined;
  return () => {
    setFlagsFromString("--expose-gc");
    (runInNewContext("gc") as () => void)();
  };
}
