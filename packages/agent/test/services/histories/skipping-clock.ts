import type { Clock } from "@x/swim/node";

/**
 * A clock for catalogues that can jump ahead by days. Simulating days of gossip would take minutes.
 */
export class SkippingClock implements Clock {
  readonly #base: Clock;
  /** One callback per pending timer, which reschedules the timer after a skip. */
  readonly #timers = new Set<() => void>();
  #skippedMs = 0;

  constructor(base: Clock) {
    this.#base = base;
  }

  nowMs(): number {
    return this.#base.nowMs() + this.#skippedMs;
  }

  startTimer(ring: () => void, delayMs: number): ReturnType<Clock["startTimer"]> {
    const dueMs = this.nowMs() + delayMs;
    let timer: ReturnType<Clock["startTimer"]> | undefined;
    const set = (): void => {
      timer?.cancel();
      timer = this.#base.startTimer(
        () => {
          this.#timers.delete(set);
          ring();
        },
        Math.max(0, dueMs - this.nowMs()),
      );
    };
    this.#timers.add(set);
    set();
    return {
      cancel: () => {
        this.#timers.delete(set);
        timer?.cancel();
      },
    };
  }

  skip(durationMs: number): void {
    this.#skippedMs += durationMs;
    for (const set of this.#timers) set();
  }
}
