/**
 * Gives memory back to the system after a large join.
 *
 * V8 collects garbage only while a program allocates memory. An agent that has received the state of
 * ten thousand members and then rests allocates almost nothing, so that forty megabytes of garbage
 * would stay for hours. Therefore a heap that has grown much and no longer changes is collected. This
 * is done twice, because V8 only marks the pages as free the first time. Each time takes 10 to 40 ms.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** If the heap has grown by less, a collection is not worth the pause. */
const MIN_GROWTH_BYTES = 16 * 1_048_576;
/** If the heap has changed by no more between two checks, it counts as unchanged. */
const IDLE_TOLERANCE_BYTES = 4 * 1_048_576;

/** Checks the size of the heap from time to time, and decides when to collect garbage. */
export class IdleGc {
  readonly #collect: () => void;
  #lastBytes = Infinity;
  /** The size of the heap after the last collection, or at the first check. */
  #baselineBytes: number | undefined;
  #needsSecondPass = false;

  /** @param collect - collects all garbage synchronously. */
  constructor(collect: () => void) {
    this.#collect = collect;
  }

  /** @param heapBytes - the size of all pages of the heap, including unused ones. */
  observe(heapBytes: number): void {
    const isStill = Math.abs(heapBytes - this.#lastBytes) <= IDLE_TOLERANCE_BYTES;
    this.#lastBytes = heapBytes;
    if (this.#needsSecondPass) {
      this.#needsSecondPass = false;
      this.#collect();
      // Measured at the next check, since pages are returned to the system meanwhile.
      this.#baselineBytes = undefined;
      return;
    }
    this.#baselineBytes ??= heapBytes;
    if (!isStill || heapBytes < this.#baselineBytes + MIN_GROWTH_BYTES) return;
    this.#collect();
    this.#needsSecondPass = true;
  }
}

/** Returns a function that collects all garbage; `undefined` if the engine does not allow it. */
export function garbageCollector(): (() => void) | undefined {
  // Bun has another heap, which returns memory by itself.
  if (process.versions["bun"] !== undefined) return undefined;
  return () => {
    setFlagsFromString("--expose-gc");
    (runInNewContext("gc") as () => void)();
  };
}
