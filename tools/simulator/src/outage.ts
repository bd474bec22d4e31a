/** A handle to an injected fault, which stays active until it is healed. */
import type { VirtualClock } from "./virtual-clock.ts";

export class Outage {
  readonly #clock: VirtualClock;
  readonly #heal: () => void;
  #isOver = false;

  constructor(clock: VirtualClock, heal: () => void) {
    this.#clock = clock;
    this.#heal = heal;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Ends the fault immediately. */
  heal(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#heal();
  }

  /** Schedules the fault to end after `durationMs` of virtual time. */
  forMs(durationMs: number): this {
    this.#clock.at(this.#clock.nowMs + durationMs, () => this.heal());
    return this;
  }
}
