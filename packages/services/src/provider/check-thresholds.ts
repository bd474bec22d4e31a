/**
 * Hysteresis for health checks. The first result applies immediately. After that, it takes `fall`
 * consecutive worse results to degrade the state, and `rise` consecutive better results to improve
 * it.
 */
import type { CheckState } from "../instance/service-tags.ts";

const SEVERITY = { passing: 0, warning: 1, critical: 2 } as const;

/**
 * The number of consecutive results needed to improve (`rise`) or degrade (`fall`) a check's state.
 * Both are at least 1.
 */
interface CheckThresholds {
  readonly rise: number;
  readonly fall: number;
}

/** The state of a check and its recent results. */
export interface Judgement {
  readonly state: CheckState;
  /** The most recent results, oldest first, limited to the larger of `rise` and `fall`. */
  readonly results: readonly CheckState[];
}

/** Returns the worst state, or `passing` for an empty array. */
export function worstState(states: readonly CheckState[]): CheckState {
  return states.reduce((a, b) => (SEVERITY[b] > SEVERITY[a] ? b : a), "passing");
}

/** Appends a result, and changes the state if a threshold is reached. */
export function judge(before: Judgement, result: CheckState, counts: CheckThresholds): Judgement {
  const { rise, fall } = counts;
  const results = [...before.results, result].slice(-Math.max(rise, fall));
  const now = { state: before.results.length === 0 ? result : before.state, results };
  return {
    state: consecutiveResult(now, fall, 1) ?? consecutiveResult(now, rise, -1) ?? now.state,
    results,
  };
}

/**
 * Whether the check has just started to fail: its latest result is worse than its current state,
 * and the result before it was not.
 */
export function hasFirstFailure({ state, results }: Judgement): boolean {
  const [before, last] = results.slice(-2).map((result) => SEVERITY[result] > SEVERITY[state]);
  return last === true && before === false;
}

/**
 * Returns the state to move to if the last `count` results are all worse than the current state
 * (`direction` 1) or all better (`direction` -1). If those results differ, the one closest to the
 * current state is chosen.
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
