/**
 * Decides from the results of a check which state it has. The first result counts at once. After
 * that, `fall` worse results in a row worsen the state, and `rise` better ones improve it.
 */
import type { CheckState } from "@x/serf/services";

const SEVERITY = { passing: 0, warning: 1, critical: 2 } as const;

/** The worst of these states; `passing` if there is none. */
export function worstState(states: readonly CheckState[]): CheckState {
  return states.reduce((a, b) => (SEVERITY[b] > SEVERITY[a] ? b : a), "passing");
}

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
  #state: CheckState | undefined;

  constructor(counts: CheckCounts) {
    this.#counts = counts;
  }

  /** `undefined` before the first result. */
  get state(): CheckState | undefined {
    return this.#state;
  }

  /** Whether the last result is worse than the state, and the one before it was not. */
  get hasFirstFailure(): boolean {
    const [before, last] = this.#results.slice(-2).map((result) => this.#compare(result) > 0);
    return last === true && before === false;
  }

  observe(result: CheckState): void {
    const { rise, fall } = this.#counts;
    this.#results = [...this.#results, result].slice(-Math.max(rise, fall));
    this.#state ??= result;
    this.#state = this.#agreed(fall, 1) ?? this.#agreed(rise, -1) ?? this.#state;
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
    return SEVERITY[result] - SEVERITY[this.#state ?? "critical"];
  }
}
