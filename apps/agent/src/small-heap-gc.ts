/**
 * Keeps a busy agent's small heap small, on Bun.
 *
 * Bun rarely runs a full garbage collection, so a busy agent's 2 MiB of live objects spread over
 * several times as much memory. A later collection cannot return that memory, because objects never
 * move. A full collection of so small a heap takes a few milliseconds, so a busy agent runs one
 * about every 10 s, and a last one when the activity is over. Activity is measured in events and
 * queries, because an idle agent's heap also grows, and its CPU time depends on the machine.
 *
 * Source: Bun's documentation, `Bun.gc`.
 */

/** The minimum time over which activity is averaged. Samples are at most 10 s apart. */
const WINDOW_MS = 9_000;
/** The rate of user events and queries at which an agent counts as busy. */
const BUSY_PER_SECOND = 3;
/** The idle time before the last collection. Events stay in the history for 60 s. */
const SETTLE_MS = 65_000;
/** Our collection blocks the event loop, so a larger heap is left to Bun's concurrent collector. */
const HEAP_LIMIT_BYTES = 12 * 1_048_576;

/** The parts of the runtime that are observed and controlled. */
export interface Runtime {
  /** Returns a monotonic time. */
  nowMs(): number;
  /** Returns a number that grows with each user event and query. */
  activityCount(): number;
  /** Runs a full collection. */
  collect(): void;
}

/** Decides when to force a garbage collection, based on periodic samples of the heap size. */
export class SmallHeapGc {
  readonly #runtime: Runtime;
  #windowStartMs: number;
  /** The first window holds the join, in which the count jumps to that of the cluster. */
  #windowStartCount = Infinity;
  #lastCollectionDueMs = Infinity;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#windowStartMs = runtime.nowMs();
  }

  /** @param heapBytes - the total heap size, including unused pages. */
  observe(heapBytes: number): void {
    const nowMs = this.#runtime.nowMs();
    const elapsedMs = nowMs - this.#windowStartMs;
    if (elapsedMs < WINDOW_MS) return;
    const count = this.#runtime.activityCount();
    const isBusy = count - this.#windowStartCount >= (BUSY_PER_SECOND * elapsedMs) / 1_000;
    [this.#windowStartMs, this.#windowStartCount] = [nowMs, count];
    if (isBusy) this.#lastCollectionDueMs = nowMs + SETTLE_MS;
    else if (nowMs < this.#lastCollectionDueMs) return;
    // The last collection stays due, in case Bun's own collector shrinks the heap.
    if (heapBytes > HEAP_LIMIT_BYTES) return;
    if (!isBusy) this.#lastCollectionDueMs = Infinity;
    this.#runtime.collect();
  }
}

/** Returns the controls of Bun, or `undefined` on Node. */
export function bunRuntime(activityCount: () => number): Runtime | undefined {
  const { Bun: bun } = globalThis as { Bun?: { gc(isSynchronous: boolean): unknown } };
  if (bun === undefined) return undefined;
  return { nowMs: () => performance.now(), activityCount, collect: () => void bun.gc(true) };
}
