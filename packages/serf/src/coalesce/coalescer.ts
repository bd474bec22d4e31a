/**
 * Gathers events that come in bursts and delivers them together.
 *
 * The first gathered event starts a window. It closes when nothing more came for the quiescent
 * period, or when the coalesce period is over, whichever is first. Events the policy does not
 * gather pass at once, and may overtake gathered ones.
 *
 * Pure: time comes in, events come out. The owner sets a timer for `nextDeadlineMs()`.
 *
 * Read next: `member-coalescer.ts`, `user-event-coalescer.ts`.
 *
 * Source: Serf specification §13.
 */
import { argumentKinds, checkOptions, type ArgumentKind } from "../core/arguments.ts";
import type { SerfEvent } from "../serf-event.ts";
import type { CoalescePeriods } from "../serf-options.ts";

/** What to gather, and what to deliver when a window closes. */
export interface CoalescePolicy {
  /** Whether `add` wants this event. */
  accepts(event: SerfEvent): boolean;
  /** Takes in an accepted event. */
  add(event: SerfEvent): void;
  /** A limit is reached: `take` must be called before the next `add`. */
  readonly isFull: boolean;
  /** Returns what was gathered, and empties the window. */
  take(): readonly SerfEvent[];
}

const PERIOD_KINDS: Readonly<Record<keyof CoalescePeriods, ArgumentKind>> = {
  coalescePeriodMs: argumentKinds.number,
  quiescentPeriodMs: argumentKinds.number,
};

/** Gathers events as its policy says, and delivers them when one of the two periods is over. */
export class Coalescer {
  readonly #policy: CoalescePolicy;
  readonly #periods: CoalescePeriods;
  #coalesceDeadlineMs = Infinity;
  #quiescentDeadlineMs = Infinity;

  /** @throws {RangeError} unless both periods are positive. */
  constructor(policy: CoalescePolicy, periods: CoalescePeriods) {
    checkOptions("coalescing", periods, PERIOD_KINDS);
    for (const period of ["coalescePeriodMs", "quiescentPeriodMs"] as const) {
      const value = periods[period];
      if (!(value > 0)) throw new RangeError(`${period} must be positive, got ${value}`);
    }
    this.#policy = policy;
    this.#periods = periods;
  }

  /** Whether this event would be gathered. */
  accepts(event: SerfEvent): boolean {
    return this.#policy.accepts(event);
  }

  /** @returns the events to deliver now, in order. */
  handle(event: SerfEvent, nowMs: number): readonly SerfEvent[] {
    // If the timer is late, the old window is closed first, so that it does not take in this event.
    const delivered = [...this.takeDue(nowMs)];
    if (!this.#policy.accepts(event)) return [...delivered, event];
    this.#policy.add(event);
    if (this.#coalesceDeadlineMs === Infinity) {
      this.#coalesceDeadlineMs = nowMs + this.#periods.coalescePeriodMs;
    }
    this.#quiescentDeadlineMs = nowMs + this.#periods.quiescentPeriodMs;
    return this.#policy.isFull ? [...delivered, ...this.flush()] : delivered;
  }

  /** When to call `takeDue` next; `Infinity` when nothing is gathered. */
  nextDeadlineMs(): number {
    return Math.min(this.#coalesceDeadlineMs, this.#quiescentDeadlineMs);
  }

  takeDue(nowMs: number): readonly SerfEvent[] {
    return nowMs >= this.nextDeadlineMs() ? this.flush() : [];
  }

  /** All gathered events, due or not. */
  flush(): readonly SerfEvent[] {
    this.#coalesceDeadlineMs = Infinity;
    this.#quiescentDeadlineMs = Infinity;
    return this.#policy.take();
  }
}
