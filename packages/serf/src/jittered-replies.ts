/** Acks and answers that wait, so that they do not reach the asker together with all others (`jitter.ts`). */
import type { TimerTable } from "@x/swim/core/internal";

/** Beyond this many, replies leave at once. */
export const JITTERED_REPLY_LIMIT = 1_024;

type Send = (nowMs: number) => void;

/** Sends each reply at its time, or earlier if the member goes away. */
export class JitteredReplies {
  readonly #timers: TimerTable;
  /** Oldest first. */
  readonly #waiting = new Set<Send>();
  #isClosed = false;

  constructor(timers: TimerTable) {
    this.#timers = timers;
  }

  /** Calls `send` once: after `waitMs`, or now if that is 0. */
  add(send: Send, waitMs: number, nowMs: number): void {
    if (waitMs <= 0 || this.#isClosed || this.#waiting.size >= JITTERED_REPLY_LIMIT) {
      return send(nowMs);
    }
    this.#waiting.add(send);
    this.#timers.set(nowMs + waitMs, (dueMs) => {
      if (this.#waiting.delete(send)) send(dueMs);
    });
  }

  /** Sends all that wait. Later ones do not wait. */
  close(nowMs: number): void {
    this.#isClosed = true;
    for (const send of this.#waiting) send(nowMs);
    this.#waiting.clear();
  }
}
