/**
 * Keeps a member from owning keys after a pause, in which the others may have taken them.
 *
 * The member notices its pauses itself, and catches up when it is asked. The guard asks it on a timer. After
 * a pause other code may run before that timer, so each lookup checks that the last answer is recent.
 */
import { type LongTimer, systemClock } from "@x/swim/internal";
import type { Clock } from "@x/swim/node";

const POLL_INTERVAL_MS = 250;
/** A lookup does not use an older answer. This is half the lowest pause threshold that a member's options can yield. */
const MAX_POLL_AGE_MS = 50;
/** If the timer has not run for this long, the program is blocked and its events are waiting. */
const BLOCKED_MS = 2 * POLL_INTERVAL_MS;

/** What a guard watches. */
export interface PauseGuardOptions {
  /** `catchUp` returns for how long its list has been up to date again. Without it, it has no pauses. */
  readonly member: { readonly catchUp?: () => number };
  readonly clock: Clock;
  /** The time that the others need to hear that this member is back, and to give up its keys. */
  readonly lagMs: number;
  /** Called when `isHolding` has changed, or news of the member may have waited for this program. */
  readonly onChange: () => void;
}

/** Says whether a member must own nothing because it was paused. */
export class PauseGuard {
  readonly #options: PauseGuardOptions;
  /** The wall clock, because only that goes on while a machine is suspended. */
  readonly #nowMs: () => number;
  #isRunning = false;
  #isHolding = false;
  #polledMs: number;
  /** When the timer last ran, or `onChange` last made up for a blocked program. */
  #refreshedMs: number;

  constructor(options: PauseGuardOptions) {
    const { clock } = options;
    this.#options = options;
    this.#nowMs = clock === systemClock ? () => Date.now() : () => clock.nowMs();
    this.#polledMs = this.#nowMs();
    this.#refreshedMs = this.#polledMs;
  }

  get isHolding(): boolean {
    return this.#isHolding;
  }

  /** Watches until the signal aborts. */
  start(signal: AbortSignal): void {
    const { clock, member } = this.#options;
    if (member.catchUp === undefined) return;
    let timer: LongTimer;
    const poll = (): void => {
      timer = clock.startTimer(poll, POLL_INTERVAL_MS);
      this.#poll();
      this.#refreshedMs = this.#polledMs;
    };
    signal.addEventListener("abort", () => {
      this.#isRunning = false;
      timer.cancel();
    });
    this.#isRunning = true;
    poll();
  }

  /** Called before each lookup. It usually costs one reading of the clock. */
  check(): void {
    if (this.#isRunning && this.#ageOf(this.#polledMs) > MAX_POLL_AGE_MS) this.#poll();
  }

  #ageOf(timeMs: number): number {
    return Math.abs(this.#nowMs() - timeMs);
  }

  #poll(): void {
    const { lagMs, member, onChange } = this.#options;
    const [wasHolding, wasBlocked] = [this.#isHolding, this.#ageOf(this.#refreshedMs) > BLOCKED_MS];
    this.#polledMs = this.#nowMs();
    if (wasBlocked) this.#refreshedMs = this.#polledMs;
    this.#isHolding = (member.catchUp?.() ?? Infinity) < lagMs;
    // A member in a thread has gone on while this program was blocked, and its events still wait.
    if (wasBlocked || this.#isHolding !== wasHolding) onChange();
  }
}
