/**
 * A timer heap for sans-I/O state machines.
 *
 * The state machine has no clock, so its driver reads `nextDueMs` and calls `runDue` at that time.
 * Timers with the same deadline run in insertion order, which keeps execution deterministic.
 */

/** The `heapIndex` of a timer that has run or was cancelled. */
const IDLE = -1;
/** The `heapIndex` of a timer that `runDue` has removed from the heap but has not run yet. */
const DUE = -2;

/** A handle for rescheduling or cancelling a timer. */
export class Timer {
  dueMs: number;
  /** The insertion sequence number, which breaks ties between equal deadlines. */
  order: number;
  readonly run: (nowMs: number) => void;
  /** The timer's index in the heap, or `IDLE` or `DUE` if it is not in the heap. */
  heapIndex: number = IDLE;

  constructor(dueMs: number, order: number, run: (nowMs: number) => void) {
    this.dueMs = dueMs;
    this.order = order;
    this.run = run;
  }

  get isWaiting(): boolean {
    return this.heapIndex !== IDLE;
  }
}

/** A binary heap of timers: set, move and cancel in O(log n). */
export class TimerTable {
  readonly #heap: Timer[] = [];
  /** The batch of timers that `runDue` is currently processing. */
  #due: Timer[] = [];
  #lastOrder = 0;

  get size(): number {
    return this.#heap.length;
  }

  /** When `runDue` must be called; `Infinity` if no timer is set. */
  get nextDueMs(): number {
    return this.#heap[0]?.dueMs ?? Infinity;
  }

  /**
   * Schedules `run` for the time `dueMs`. If that time has passed, it runs at the next `runDue`.
   */
  set(dueMs: number, run: (nowMs: number) => void): Timer {
    const timer = new Timer(dueMs, 0, run);
    this.move(timer, dueMs);
    return timer;
  }

  /** Reschedules a timer, even if it has already fired. */
  move(timer: Timer, dueMs: number): void {
    this.cancel(timer);
    timer.dueMs = dueMs;
    timer.order = this.#lastOrder += 1;
    this.#insert(timer);
  }

  /**
   * Starts a wait that times out at `dueMs`, and returns a function that completes it early.
   * `settled` is called exactly once.
   */
  waitFor(dueMs: number, settled: (timedOut: boolean) => void): () => void {
    let isSettled = false;
    const settle = (timedOut: boolean): void => {
      if (isSettled) return;
      isSettled = true;
      this.cancel(timer);
      settled(timedOut);
    };
    const timer = this.set(dueMs, () => settle(true));
    return () => settle(false);
  }

  /** Cancels a timer. Does nothing if it has run or was cancelled before. */
  cancel(timer: Timer | undefined): void {
    if (timer === undefined) return;
    const index = timer.heapIndex;
    timer.heapIndex = IDLE;
    if (index < 0) return;
    const last = this.#heap.pop();
    if (last === undefined || last === timer) return;
    last.heapIndex = index;
    this.#heap[index] = last;
    this.#siftUp(last);
    this.#siftDown(last);
  }

  /**
   * Runs all due timers, earliest first. Timers set by a callback are deferred to the next call
   * even if they are already due, which bounds the work per call.
   */
  runDue(nowMs: number): void {
    if (this.nextDueMs > nowMs) return;
    const due: Timer[] = [];
    this.#due = due;
    for (;;) {
      const timer = this.#heap[0];
      if (timer === undefined || timer.dueMs > nowMs) break;
      this.cancel(timer);
      // An earlier callback in this batch may still cancel the timer. Cancelling clears the `DUE`
      // mark, and the loop below then skips the timer.
      timer.heapIndex = DUE;
      due.push(timer);
    }
    try {
      for (const timer of due) {
        if (timer.heapIndex !== DUE) continue;
        timer.heapIndex = IDLE;
        timer.run(nowMs);
      }
    } finally {
      this.#due = [];
      // If a callback threw, requeue the timers that have not run yet.
      for (const timer of due) if (timer.heapIndex === DUE) this.#insert(timer);
    }
  }

  clear(): void {
    for (const timer of [...this.#heap, ...this.#due]) timer.heapIndex = IDLE;
    this.#heap.length = 0;
  }

  #insert(timer: Timer): void {
    timer.heapIndex = this.#heap.length;
    this.#heap.push(timer);
    this.#siftUp(timer);
  }

  #siftUp(timer: Timer): void {
    let index = timer.heapIndex;
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = this.#heap[parentIndex];
      if (parent === undefined || !isBefore(timer, parent)) break;
      this.#place(parent, index);
      index = parentIndex;
    }
    this.#place(timer, index);
  }

  #siftDown(timer: Timer): void {
    let index = timer.heapIndex;
    for (;;) {
      const left = this.#heap[2 * index + 1];
      const right = this.#heap[2 * index + 2];
      const child =
        right !== undefined && left !== undefined && isBefore(right, left) ? right : left;
      if (child === undefined || !isBefore(child, timer)) break;
      const childIndex = child.heapIndex;
      this.#place(child, index);
      index = childIndex;
    }
    this.#place(timer, index);
  }

  #place(timer: Timer, index: number): void {
    this.#heap[index] = timer;
    timer.heapIndex = index;
  }
}

function isBefore(first: Timer, second: Timer): boolean {
  return first.dueMs < second.dueMs || (first.dueMs === second.dueMs && first.order < second.order);
}
