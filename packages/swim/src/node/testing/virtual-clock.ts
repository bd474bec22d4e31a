/** A time that stands still until a test moves it. What is due now happens without that. */
import * as timers from "node:timers";
import { TimerTable } from "../../core/timer-table.ts";
import type { Clock } from "../runtime/clock.ts";
import type { LongTimer } from "../runtime/long-timer.ts";

/** Taken at once, so that the fake timers of a test runner do not stop the network. */
const { setImmediate, setTimeout } = timers;

const FILE_REQUEST = /^(FSReq|CloseReq)/;

/** A clock whose timers fire when a test advances it. */
export class VirtualClock implements Clock {
  readonly #timers = new TimerTable();
  #nowMs = 0;
  #isPumping = false;

  nowMs(): number {
    return this.#nowMs;
  }

  startTimer(callback: () => void, delayMs: number): LongTimer {
    if (Number.isNaN(delayMs)) throw new RangeError("delayMs must be a number, not NaN");
    const timer = this.#timers.set(this.#nowMs + Math.max(0, delayMs), () => callback());
    this.#pump();
    return { cancel: () => this.#timers.cancel(timer) };
  }

  /**
   * Moves from timer to timer. At each moment, promises, work on files and everything that is due come to their end
   * before the time moves on.
   *
   * @returns true as soon as `isDone` says so; false at `endMs`.
   */
  async runUntil(endMs: number, isDone: () => boolean): Promise<boolean> {
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      while (isWorkingOnFiles()) await new Promise((resolve) => setTimeout(resolve, 1));
      const dueMs = this.#timers.nextDueMs;
      if (dueMs > this.#nowMs) {
        if (isDone()) return true;
        if (this.#nowMs >= endMs) return false;
        this.#nowMs = Math.min(dueMs, endMs);
      }
      this.#timers.runDue(this.#nowMs);
    }
  }

  #pump(): void {
    if (this.#isPumping || this.#timers.nextDueMs > this.#nowMs) return;
    this.#isPumping = true;
    setImmediate(() => {
      try {
        this.#timers.runDue(this.#nowMs);
      } finally {
        this.#isPumping = false;
        this.#pump();
      }
    });
  }
}

/** A member waits for its snapshot and keyring files, which must not cost it hours of virtual time. */
function isWorkingOnFiles(): boolean {
  // Not every runtime can tell.
  const resources = (process as Partial<NodeJS.Process>).getActiveResourcesInfo?.() ?? [];
  return resources.some((resource) => FILE_REQUEST.test(resource));
}
