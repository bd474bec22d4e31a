/** A timer that is set to a time, again and again. */
import type { Clock } from "@x/swim/node";

/** Calls one function at the time to which it was last set. */
export class DeadlineTimer {
  readonly #clock: Clock;
  readonly #onDeadline: () => void;
  #timer: ReturnType<Clock["startTimer"]> | undefined;
  #atMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, onDeadline: () => void) {
    this.#clock = clock;
    this.#onDeadline = onDeadline;
  }

  /** Replaces the time that was set. @param atMs - of the clock; `Infinity` = never. */
  set(atMs: number): void {
    if (atMs === this.#atMs) return;
    this.#timer?.cancel();
    this.#atMs = atMs;
    if (atMs === Number.POSITIVE_INFINITY) return;
    const onDeadline = (): void => {
      this.#atMs = Number.POSITIVE_INFINITY;
      this.#onDeadline();
    };
    this.#timer = this.#clock.startTimer(
      onDeadline,
      Math.max(1, Math.ceil(atMs - this.#clock.nowMs())),
    );
  }

  cancel(): void {
    this.set(Number.POSITIVE_INFINITY);
  }
}
