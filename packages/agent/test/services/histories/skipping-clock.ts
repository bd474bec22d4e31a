import type { Clock } from "@x/swim/node";

/** The clock of catalogues and their files. It can skip days, which gossip would take minutes to simulate. */
export class SkippingClock implements Clock {
  readonly #base: Clock;
  /** For each running timer: what sets it anew. */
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
