/**
 * Notices that a core has not been run in time: its process was stopped, its event loop was blocked, or its
 * machine was suspended. It has no timer, so it knows of a pause before any other code runs.
 */
import type { DetectionTiming } from "../../option-defaults.ts";
import { type Clock, systemClock } from "../runtime/clock.ts";

/**
 * The range of the delay that counts as a pause. Ordinary timer jitter stays below the minimum, and a program that
 * is merely busy stays below the maximum.
 */
const THRESHOLD_MS = { min: 100, max: 1_000 } as const;

/** Compares the time with the deadlines of one core. @internal */
export class PauseDetector {
  /** Called at each sign of a pause, before the core gets any input. It must not call the core's driver. */
  onPause: (() => void) | undefined;
  readonly #core: { nextDeadlineMs(): number };
  readonly #isRealTime: boolean;
  /** A core that has work to do now may name any deadline in the past. It is late from this time at most. */
  #onTimeMs: number;
  #wallOffsetMs: number;
  #isLate = false;
  #thresholdMs: number = THRESHOLD_MS.max;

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

  /** Sets the threshold to half the suspicion timeout, so that every pause that could cause a failure is noticed. */
  adaptTo({ probeIntervalMs, suspicionMultiplier }: DetectionTiming): void {
    // The options of a member that does not probe say nothing about the timing of its peers.
    if (probeIntervalMs === 0) return;
    const halfMs = (suspicionMultiplier * probeIntervalMs) / 2;
    this.#thresholdMs = Math.min(THRESHOLD_MS.max, Math.max(THRESHOLD_MS.min, halfMs));
  }

  /** Called with each time, before the core gets it. */
  observe(nowMs: number): void {
    const deadlineMs = this.#core.nextDeadlineMs();
    if (deadlineMs > nowMs) this.#onTimeMs = nowMs;
    this.#isLate = nowMs - Math.max(deadlineMs, this.#onTimeMs) >= this.#thresholdMs;
    if (this.#suspendedMs(nowMs) >= this.#thresholdMs || this.#isLate) this.onPause?.();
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
