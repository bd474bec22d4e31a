import type { Clock } from "@x/swim/node";

/**
 * A clock that can jump ahead by days. Only the catalogues use it, so they experience a long outage
 * without the test having to simulate days of gossip, which would take minutes.
 */
export class SkippingClock implements Clock {
  readonly #base: Clock;
  /**
   * One callback for each pending timer. After the clock jumps, the callback reschedules its timer.
   */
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
