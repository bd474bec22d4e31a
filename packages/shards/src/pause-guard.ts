/**
 * Suspends key ownership after a process pause, because peers may have taken over the keys.
 *
 * The member detects pauses itself, and the guard polls its `catchUp` function on a timer. After a
 * pause, application code may run before that timer fires, so a key lookup also polls if the last
 * result is too old.
 */
import { type LongTimer, systemClock } from "@x/swim/internal";
import type { Clock } from "@x/swim/node";

const POLL_INTERVAL_MS = 250;
/**
 * A lookup polls again if the last poll is older than this, which is half of the lowest possible
 * pause threshold.
 */
const MAX_POLL_AGE_MS = 50;
/**
 * If the timer has not run for this long, the event loop is blocked and member events may be
 * queued.
 */
const BLOCKED_MS = 2 * POLL_INTERVAL_MS;

export interface PauseGuardOptions {
  /**
   * The member to poll. `catchUp` returns the milliseconds since the member recovered from its last
   * pause. If it is absent, the guard is disabled.
   */
  readonly member: { readonly catchUp?: () => number };
  readonly clock: Clock;
  /** How long peers need to learn that this member is back and to release its keys. */
  readonly lagMs: number;
  /**
   * Called when `isHolding` changes, or when a blocked event loop may have delayed member events.
   */
  readonly onChange: () => void;
}

/** Tracks whether key ownership is suspended (`isHolding`) because the member was paused. */
export class PauseGuard {
  readonly #options: PauseGuardOptions;
  /**
   * Reads the wall clock, which keeps running during a system suspend, or a test network's clock.
   */
  readonly #nowMs: () => number;
  #isRunning = false;
  #isHolding = false;
  #polledMs: number;
  /** When the timer last fired, or when a blocked event loop last triggered `onChange`. */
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

  /** Polls the member until the signal aborts. */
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

  /**
   * Polls if the last result is stale. It runs before every lookup, and usually only reads the
   * clock.
   */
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
    // A member in a worker thread keeps running while this thread is blocked, so its member list
    // may have changed even though no event has been delivered yet.
    if (wasBlocked || this.#isHolding !== wasHolding) onChange();
  }
}
