/** Delays acks and responses by a jitter (`jitter.ts`), so that they do not flood the requester. */
import type { TimerTable } from "@x/swim/core/internal";

/** The maximum number of delayed replies. Further replies are sent immediately. */
export const JITTERED_REPLY_LIMIT = 1_024;

type Send = (nowMs: number) => void;

/** Sends each reply after its delay, or earlier if this member leaves or shuts down. */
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

  /** Flushes all delayed replies. Later replies are sent immediately. */
  close(nowMs: number): void {
    this.#isClosed = true;
    for (const send of this.#waiting) send(nowMs);
    this.#waiting.clear();
  }
}
