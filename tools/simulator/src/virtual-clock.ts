/**
 * The discrete-event scheduler. Virtual time jumps from one event to the next. Simultaneous events
 * fire in the order they were scheduled, which keeps runs deterministic.
 */

/**
 * A callback that a `VirtualClock` can schedule. The same object can be scheduled again after it
 * fires. Only `VirtualClock` may change its fields.
 */
export class TimedEvent {
  /** The virtual time at which the event is due, in ms. */
  dueMs: number = Infinity;
  /** A sequence number that breaks ties between simultaneous events. */
  turn = 0;
  /** The event's index in the clock's binary heap, or -1 if the event is not scheduled. */
  heapIndex = -1;
  readonly fire: (nowMs: number) => void;

  constructor(fire: (nowMs: number) => void) {
    this.fire = fire;
  }
}

/** The current time, and a binary heap of all scheduled events. */
export class VirtualClock {
  #nowMs = 0;
  #lastTurn = 0;
  readonly #heap: TimedEvent[] = [];

  /** The virtual time since the start of the simulation, in fractional milliseconds. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** When the next event is due; `Infinity` if there is none. */
  get nextMs(): number {
    return this.#heap[0]?.dueMs ?? Infinity;
  }

  /**
   * Schedules or reschedules `event`. A time in the past makes the event due immediately, and
   * `Infinity` cancels it.
   *
   * @throws {RangeError} if `atMs` is not a number.
   */
  schedule(event: TimedEvent, atMs: number): void {
    if (Number.isNaN(atMs)) throw new RangeError("atMs must be a number, got NaN");
    this.cancel(event);
    if (atMs === Infinity) return;
    event.dueMs = Math.max(atMs, this.#nowMs);
    event.turn = this.#lastTurn += 1;
    this.#heap.push(event);
    this.#sift(event, this.#heap.length - 1);
  }

  /** Cancels `event`. Does nothing if it is not scheduled. */
  cancel(event: TimedEvent): void {
    const index = event.heapIndex;
    if (index < 0) return;
    event.heapIndex = -1;
    const last = this.#heap.pop() as TimedEvent;
    if (last !== event) this.#sift(last, index);
  }

  /** Schedules `action` for `atMs`, and returns an event that can be passed to `cancel`. */
  at(atMs: number, action: (nowMs: number) => void): TimedEvent {
    const event = new TimedEvent(action);
    this.schedule(event, atMs);
    return event;
  }

  /** Advances the clock to the next event and runs it. Returns `false` if no event is scheduled. */
  fireNext(): boolean {
    const [event] = this.#heap;
    if (event === undefined) return false;
    this.#nowMs = event.dueMs;
    this.cancel(event);
    event.fire(this.#nowMs);
    return true;
  }

  /**
   * Advances the clock to `nowMs` without running any events.
   *
   * @throws {RangeError} if this would skip an event or move the clock backwards.
   */
  advanceTo(nowMs: number): void {
    if (!(nowMs >= this.#nowMs && nowMs <= this.nextMs)) {
      throw new RangeError(`cannot advance from ${this.#nowMs} to ${nowMs}, due at ${this.nextMs}`);
    }
    this.#nowMs = nowMs;
  }

  /** Sifts an event up or down from index `start` to restore the heap order. */
  #sift(event: TimedEvent, start: number): void {
    const heap = this.#heap;
    let index = start;
    const put = (moved: TimedEvent, to: number): void => {
      heap[to] = moved;
      moved.heapIndex = to;
    };
    while (index > 0) {
      const parent = heap[(index - 1) >> 1] as TimedEvent;
      if (!isBefore(event, parent)) break;
      put(parent, index);
      index = (index - 1) >> 1;
    }
    for (let child = 2 * index + 1; child < heap.length; child = 2 * index + 1) {
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, heap[child] as TimedEvent)) child += 1;
      const least = heap[child] as TimedEvent;
      if (!isBefore(least, event)) break;
      put(least, index);
      index = child;
    }
    put(event, index);
  }
}

function isBefore(first: TimedEvent, second: TimedEvent): boolean {
  return first.dueMs === second.dueMs ? first.turn < second.turn : first.dueMs < second.dueMs;
}
