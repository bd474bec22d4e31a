/**
 * Keeps a busy agent's small heap small, on Bun.
 *
 * Bun rarely runs a full garbage collection, so a busy agent's 2 MiB of live objects spread over
 * several times as much memory. A later collection cannot return that memory, because objects never
 * move. A full collection of so small a heap takes a few milliseconds, so a busy agent runs one
 * about every 10 s, and a last one when the activity is over. Growth of the heap is no sign of
 * activity, because each push/pull of an idle agent also causes it.
 *
 * Source: Bun's documentation, `Bun.gc`.
 */

/** The minimum time over which CPU usage is averaged. Samples are at most 10 s apart. */
const WINDOW_MS = 9_000;
/**
 * The share of one core at which an agent counts as busy. An idle agent uses 0.07 to 0.2 %, depending
 * on the machine, and 10 events per second need at least 0.45 %.
 */
const BUSY_CPU_SHARE = 0.003;
/** The idle time before the last collection. Events stay in the history for 60 s. */
const SETTLE_MS = 65_000;
/** Our collection blocks the event loop, so a larger heap is left to Bun's concurrent collector. */
const HEAP_LIMIT_BYTES = 12 * 1_048_576;

/** The parts of the runtime that are observed and controlled. */
export interface Runtime {
  /** Returns a monotonic time. */
  nowMs(): number;
  /** Returns the total CPU time of this process. */
  cpuMs(): number;
  /** Runs a full collection. */
  collect(): void;
}

/** Decides when to force a garbage collection, based on periodic samples of the heap size. */
export class SmallHeapGc {
  readonly #runtime: Runtime;
  #windowStartMs: number;
  /** The first window holds the startup, which does not count as activity. */
  #windowStartCpuMs = Infinity;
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
    const isBusy = this.#runtime.cpuMs() - this.#windowStartCpuMs >= elapsedMs * BUSY_CPU_SHARE;
    const hasSettled = !isBusy && nowMs >= this.#lastCollectionDueMs;
    if (isBusy || hasSettled) {
      this.#lastCollectionDueMs = isBusy ? nowMs + SETTLE_MS : Infinity;
      if (heapBytes <= HEAP_LIMIT_BYTES) this.#runtime.collect();
    }
    // The next window starts after the collection, which could otherwise keep the agent busy.
    this.#windowStartMs = nowMs;
    this.#windowStartCpuMs = this.#runtime.cpuMs();
  }
}

/** Returns the controls of Bun, or `undefined` on Node. */
export function bunRuntime(): Runtime | undefined {
  const { Bun: bun } = globalThis as { Bun?: { gc(isSynchronous: boolean): unknown } };
  if (bun === undefined) return undefined;
  return {
    nowMs: () => performance.now(),
    cpuMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
    collect: () => void bun.gc(true),
  };
}
