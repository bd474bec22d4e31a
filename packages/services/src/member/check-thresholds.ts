/**
 * Decides from the results of a check which state it has. The first result counts at once. After
 * that, `fall` worse results in a row worsen the state, and `rise` better ones improve it.
 */
import type { CheckState } from "../instance/service-tags.ts";

const SEVERITY = { passing: 0, warning: 1, critical: 2 } as const;

/** How many results in a row change the state. Both are at least 1. */
export interface CheckThresholds {
  readonly rise: number;
  readonly fall: number;
}

/** The state of a check, with what the rules need to change it. */
export interface Judgement {
  readonly state: CheckState;
  /** The last results, as many as the rules can need. Empty before the first one. */
  readonly results: readonly CheckState[];
}

/** The worst of these states; `passing` if there is none. */
export function worstState(states: readonly CheckState[]): CheckState {
  return states.reduce((a, b) => (SEVERITY[b] > SEVERITY[a] ? b : a), "passing");
}

/** The judgement after one more result. */
export function judge(before: Judgement, result: CheckState, counts: CheckThresholds): Judgement {
  const { rise, fall } = counts;
  const results = [...before.results, result].slice(-Math.max(rise, fall));
  const now = { state: before.results.length === 0 ? result : before.state, results };
  return {
    state: consecutiveResult(now, fall, 1) ?? consecutiveResult(now, rise, -1) ?? now.state,
    results,
  };
}

/** Whether the last result is worse than the state, and the one before it was not. */
export function hasFirstFailure({ state, results }: Judgement): boolean {
  const [before, last] = results.slice(-2).map((result) => SEVERITY[result] > SEVERITY[state]);
  return last === true && before === false;
}

/**
 * If the last `count` results all differ from the state in one direction (1 = worse), returns the
 * one that is nearest to it.
 */
function consecutiveResult(
  { state, results }: Judgement,
  count: number,
  direction: 1 | -1,
): CheckState | undefined {
  const distance = (result: CheckState): number => direction * (SEVERITY[result] - SEVERITY[state]);
  const last = results.slice(-count);
  if (last.length < count || last.some((result) => distance(result) <= 0)) return undefined;
  return last.sort((left, right) => distance(left) - distance(right))[0];
}
