/**
 * Exponential backoff for a script check whose runs cannot be killed, such as those under `sudo` or
 * on a stalled disk. Without it, every interval would add a process. A survivor may never end, so
 * the check must not wait for it indefinitely.
 */
import { liveSessions } from "../../shell/process-tree.ts";

/** The number of survivors at which the backoff starts. */
const SURVIVOR_LIMIT = 3;
/** The first wait. Each further survivor doubles it. */
const FIRST_WAIT_MS = 5_000;

/** The runs of one check that were killed since its last run that ended in time. */
export class SurvivingRuns {
  readonly #findLive: (sessions: readonly number[]) => readonly number[];
  #sessions: readonly number[] = [];
  #lastKillMs = 0;

  /** @param findLive - returns those of the sessions in which a process is still running. */
  constructor(findLive: (sessions: readonly number[]) => readonly number[] = liveSessions) {
    this.#findLive = findLive;
  }

  /** Records a run that was killed, and whose processes may have survived. */
  noteKilled(session: number, nowMs: number): void {
    this.#sessions = [...this.#sessions, session];
    this.#lastKillMs = nowMs;
  }

  /** Forgets all survivors, so that they do not prolong a later outage. */
  clear(): void {
    this.#sessions = [];
  }

  /** Returns the sessions that the next run must wait for, or an empty array if it may start. */
  blocking(nowMs: number): readonly number[] {
    // Reading all processes is slow, so do it only if the result matters.
    if (this.#isTooSoon(nowMs)) this.#sessions = this.#findLive(this.#sessions);
    return this.#isTooSoon(nowMs) ? this.#sessions : [];
  }

  #isTooSoon(nowMs: number): boolean {
    const excess = this.#sessions.length - SURVIVOR_LIMIT;
    return excess >= 0 && nowMs < this.#lastKillMs + FIRST_WAIT_MS * 2 ** excess;
  }
}
