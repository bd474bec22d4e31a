/**
 * The moment at which this member first merges the state of another one.
 *
 * Before it, its clocks know nothing of the cluster, and others may take its messages for old ones. So a member that
 * was told where to join lets its events and queries wait for this moment.
 *
 * Deviation: the reference sends at once.
 */
import type { TimerTable } from "@x/swim/core/internal";

/** Events wait for the first meeting for this long at most. */
export const MAX_HOLD_MS = 5_000;
/** News of a member needs a moment to reach all others. An event of that moment counts as sent after they met. */
export const JOIN_PROPAGATION_MS = 2_000;

/** Knows whether this member has met its cluster, and until when its messages wait for that. */
export class FirstSyncBarrier {
  readonly #timers: TimerTable;
  readonly #waiters = new Set<() => void>();
  #joinRequestedMs: number | undefined;
  #atMs: number | undefined;

  constructor(timers: TimerTable) {
    this.#timers = timers;
  }

  /** When it was; `undefined` until then. */
  get atMs(): number | undefined {
    return this.#atMs;
  }

  /** Whether this member was told where to join, and has met nobody yet. */
  get isAwaited(): boolean {
    return this.#joinRequestedMs !== undefined && this.#atMs === undefined;
  }

  /** Until when events wait; -Infinity unless the meeting is awaited. */
  get holdsUntilMs(): number {
    return this.#atMs === undefined
      ? (this.#joinRequestedMs ?? -Infinity) + MAX_HOLD_MS
      : -Infinity;
  }

  /** This member was told where to join. Only the first call counts. */
  expectJoin(nowMs: number): void {
    this.#joinRequestedMs ??= nowMs;
  }

  /** @param settled - called once: after the meeting or at the deadline, and at once if none is awaited. */
  wait(deadlineMs: number, settled: (timedOut: boolean) => void): void {
    if (!this.isAwaited) return settled(false);
    const waiter = this.#timers.waitFor(deadlineMs, (timedOut) => {
      this.#waiters.delete(waiter);
      settled(timedOut);
    });
    this.#waiters.add(waiter);
  }

  /** The state of another member has been merged. */
  markSynced(nowMs: number): void {
    this.#atMs ??= nowMs;
    for (const waiter of this.#waiters) waiter();
  }
}
