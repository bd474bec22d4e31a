/**
 * Decides from the results of a check which state its service announces. It has no clock and no
 * timer; `running-check.ts` runs the check.
 *
 * 1. The first result counts at once.
 * 2. After that, `fall` worse results in a row worsen the state, and `rise` better ones improve it.
 * 3. The sixth change within a minute makes the service `critical` until its state has been the same
 *    for 20 s. Every change is gossiped to all members and may reload their servers.
 */
import type { CheckState } from "@x/serf/services";

/** A service is held at this many changes … */
const FLAP_CHANGE_COUNT = 6;
/** … within this time. */
const FLAP_WINDOW_MS = 60_000;
/**
 * How long a held service must stay in one state. It is a third of the window, so that a service
 * that fails again after each release still changes at most six times a minute.
 */
export const STABLE_MS = 20_000;

const SEVERITY = { passing: 0, warning: 1, critical: 2 } as const;

/** How many results in a row change the state. Both are at least 1. */
export interface CheckCounts {
  readonly rise: number;
  readonly fall: number;
}

/** The state of one check. */
export class CheckRules {
  readonly #counts: CheckCounts;
  /** The last results, as many as the rules can need. */
  #results: readonly CheckState[] = [];
  /** The state by rules 1 and 2; `undefined` before the first result. */
  #confirmed: CheckState | undefined;
  #changeTimesMs: readonly number[] = [];
  #isHeld = false;

  constructor(counts: CheckCounts) {
    this.#counts = counts;
  }

  /** The state to announce. */
  get state(): CheckState {
    return this.#isHeld ? "critical" : (this.#confirmed ?? "critical");
  }

  /** Whether it is `critical` because it has changed too often. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** Whether the last result is worse than the state, and the one before it was not. */
  get hasFirstFailure(): boolean {
    const [before, last] = this.#results.slice(-2).map((result) => this.#compare(result) > 0);
    return last === true && before === false;
  }

  /** @param nowMs - monotonic milliseconds. */
  observe(result: CheckState, nowMs: number): void {
    const { rise, fall } = this.#counts;
    this.#results = [...this.#results, result].slice(-Math.max(rise, fall));
    this.#confirmed ??= result;
    const next = this.#agreed(fall, 1) ?? this.#agreed(rise, -1);
    if (next !== undefined) {
      this.#confirmed = next;
      this.#countChange(nowMs);
      this.#isHeld ||= this.#changeTimesMs.length === FLAP_CHANGE_COUNT;
    } else if (this.#isHeld && nowMs - (this.#changeTimesMs.at(-1) ?? 0) >= STABLE_MS) {
      this.#countChange(nowMs);
      this.#isHeld = false;
    }
  }

  #countChange(nowMs: number): void {
    const recent = this.#changeTimesMs.filter((timeMs) => nowMs - timeMs <= FLAP_WINDOW_MS);
    this.#changeTimesMs = [...recent, nowMs].slice(-FLAP_CHANGE_COUNT);
  }

  /**
   * If the last `count` results all differ from the state in one direction (1 = worse), returns the
   * one that is nearest to it.
   */
  #agreed(count: number, direction: 1 | -1): CheckState | undefined {
    const distance = (result: CheckState): number => direction * this.#compare(result);
    const last = this.#results.slice(-count);
    if (last.length < count || last.some((result) => distance(result) <= 0)) return undefined;
    return last.sort((left, right) => distance(left) - distance(right))[0];
  }

  /** Positive if the result is worse than the state, negative if it is better. */
  #compare(result: CheckState): number {
    return SEVERITY[result] - SEVERITY[this.#confirmed ?? "critical"];
  }
}
