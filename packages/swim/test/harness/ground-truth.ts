/** The actual state of a simulated cluster, against which checkers compare each member's view. */
import type { Outage } from "@x/simulator";

interface ProcessState {
  readonly sinceMs: number;
  readonly isRunning: boolean;
}

export class GroundTruth {
  readonly #processes = new Map<string, ProcessState>();
  readonly #outages = new Set<Outage>();
  #lastOutageMs = 0;
  #outageStartMs: number | undefined;
  #longestOutageMs = 0;
  #hasDrifted = false;

  /** Whether clock drift has been injected into any member. */
  get hasDrifted(): boolean {
    return this.#hasDrifted;
  }

  /** The names of all members, including stopped members. */
  get names(): Iterable<string> {
    return this.#processes.keys();
  }

  started(name: string, nowMs: number): void {
    this.#processes.set(name, { sinceMs: nowMs, isRunning: true });
  }

  stopped(name: string, nowMs: number): void {
    this.#processes.set(name, { sinceMs: nowMs, isRunning: false });
  }

  drifted(): void {
    this.#hasDrifted = true;
  }

  /** Records an outage. The cluster counts as disrupted until the outage ends. */
  suffers(outage: Outage, nowMs: number): Outage {
    this.#outages.add(outage);
    this.#outageStartMs ??= nowMs;
    return outage;
  }

  /** Returns when a member last started, or `undefined` if it is not running. */
  runningSinceMs(name: string): number | undefined {
    const state = this.#processes.get(name);
    return state?.isRunning === true ? state.sinceMs : undefined;
  }

  /** Returns when a member stopped, or `undefined` if it is not stopped. */
  stoppedSinceMs(name: string): number | undefined {
    const state = this.#processes.get(name);
    return state?.isRunning === false ? state.sinceMs : undefined;
  }

  /**
   * Returns when the last outage (such as a partition, pause or slowdown) ended, or `nowMs` during
   * an outage. The end of an outage is only noticed when this method is called, so the result can
   * be late by up to the time between two calls.
   */
  calmSinceMs(nowMs: number): number {
    for (const outage of this.#outages) {
      this.#lastOutageMs = nowMs;
      if (outage.isOver) this.#outages.delete(outage);
    }
    if (this.#outageStartMs !== undefined) {
      const durationMs = this.#lastOutageMs - this.#outageStartMs;
      this.#longestOutageMs = Math.max(this.#longestOutageMs, durationMs);
      if (this.#outages.size === 0) this.#outageStartMs = undefined;
    }
    return this.#lastOutageMs;
  }

  /**
   * The longest unbroken period during which at least one outage was in effect. It is updated by
   * `calmSinceMs`.
   */
  get longestTroubleMs(): number {
    return this.#longestOutageMs;
  }
}
