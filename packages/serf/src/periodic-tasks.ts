/** What a member does from time to time, without a call or a message. */
import type { Reaper } from "./members/reaper.ts";
import type { SerfContext } from "./serf-context.ts";

/** How soon a new time of the member clock is recorded in the snapshot. Source: Serf specification §14. */
const SNAPSHOT_CLOCK_INTERVAL_MS = 500;

/** The regular timers of one member. */
export class PeriodicTasks {
  readonly #context: SerfContext;
  readonly #reaper: Reaper;
  /** The member clock as the snapshot has it; `undefined` while a timer waits to record it. */
  #recordedTime: bigint | undefined = 0n;

  constructor(context: SerfContext, reaper: Reaper) {
    this.#context = context;
    this.#reaper = reaper;
  }

  start(): void {
    const { options, queues, swim } = this.#context;
    this.#every(options.reapIntervalMs, (nowMs) => this.#reaper.reap(nowMs));
    this.#every(options.queueCheckIntervalMs, () => {
      this.#context.measure("member-news-waiting", swim.waitingNewsCount);
      queues.check();
    });
  }

  /** Sets a timer only if the clock has moved, so that an idle member does not wake up for it. */
  recordClockSoon(): void {
    const { clocks, nowMs, snapshot, timers } = this.#context;
    if (snapshot === undefined) return;
    if (this.#recordedTime === undefined || this.#recordedTime === clocks.member.time) return;
    this.#recordedTime = undefined;
    timers.set(nowMs + SNAPSHOT_CLOCK_INTERVAL_MS, () => {
      this.#recordedTime = clocks.member.time;
      snapshot.recordClock(clocks.member.time);
    });
  }

  /** @param intervalMs - 0 means never. */
  #every(intervalMs: number, action: (nowMs: number) => void): void {
    if (intervalMs === 0) return;
    const { timers } = this.#context;
    const run = (nowMs: number): void => {
      timers.set(nowMs + intervalMs, run);
      action(nowMs);
    };
    timers.set(this.#context.nowMs + intervalMs, run);
  }
}
