/**
 * Notices that a core has not been run in time: its process was stopped, its event loop was blocked, or its
 * machine was suspended. It has no timer, so it knows of a pause before any other code runs.
 */
import { type Clock, systemClock } from "../runtime/clock.ts";

/** A program that is only busy is late by less. With each profile, others need longer to declare a failure. */
const SHORTEST_PAUSE_MS = 1_000;

/** Compares the time with the deadlines of one core. @internal */
export class PauseMeter {
  /** Called at each sign of a pause, before the core gets any input. It must not call the core's driver. */
  onPause: (() => void) | undefined;
  readonly #core: { nextDeadlineMs(): number };
  readonly #isRealTime: boolean;
  /** A core that has work to do now may name any deadline in the past. It is late from this time at most. */
  #onTimeMs: number;
  #wallOffsetMs: number;
  #isLate = false;

  constructor(core: { nextDeadlineMs(): number }, clock: Clock) {
    this.#core = core;
    this.#isRealTime = clock === systemClock;
    this.#onTimeMs = clock.nowMs();
    this.#wallOffsetMs = Date.now() - this.#onTimeMs;
  }

  /** Whether the pause still lasted at the last `observe`: the core's timers had not run yet. */
  get isLate(): boolean {
    return this.#isLate;
  }

  /** Called with each time, before the core gets it. */
  observe(nowMs: number): void {
    const deadlineMs = this.#core.nextDeadlineMs();
    if (deadlineMs > nowMs) this.#onTimeMs = nowMs;
    this.#isLate = nowMs - Math.max(deadlineMs, this.#onTimeMs) >= SHORTEST_PAUSE_MS;
    if (this.#suspendedMs(nowMs) >= SHORTEST_PAUSE_MS || this.#isLate) this.onPause?.();
  }

  /** The core's timers run now. */
  noteOnTime(nowMs: number): void {
    this.#onTimeMs = nowMs;
  }

  /** In a paused virtual machine the system clock may stand still too. Its date is set afterwards. */
  #suspendedMs(nowMs: number): number {
    if (!this.#isRealTime) return 0;
    const beforeMs = this.#wallOffsetMs;
    this.#wallOffsetMs = Date.now() - nowMs;
    return this.#wallOffsetMs - beforeMs;
  }
}
