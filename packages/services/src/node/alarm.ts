/** A timer that is set to a time, again and again. */
import type { Clock } from "@x/swim/node";

/** Calls one function at the time to which it was last set. */
export class Alarm {
  readonly #clock: Clock;
  readonly #ring: () => void;
  #timer: ReturnType<Clock["startTimer"]> | undefined;
  #atMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, ring: () => void) {
    this.#clock = clock;
    this.#ring = ring;
  }

  /** Replaces the time that was set. @param atMs - of the clock; `Infinity` = never. */
  set(atMs: number): void {
    if (atMs === this.#atMs) return;
    this.#timer?.cancel();
    this.#atMs = atMs;
    if (atMs === Number.POSITIVE_INFINITY) return;
    const ring = (): void => {
      this.#atMs = Number.POSITIVE_INFINITY;
      this.#ring();
    };
    this.#timer = this.#clock.startTimer(ring, Math.max(1, Math.ceil(atMs - this.#clock.nowMs())));
  }

  cancel(): void {
    this.set(Number.POSITIVE_INFINITY);
  }
}
