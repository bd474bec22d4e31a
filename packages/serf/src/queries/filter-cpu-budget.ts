/**
 * Limits the work for the filters of all queries together, so that a stream of expensive ones does
 * not keep a member from answering pings. Work is counted as in `query-filter.ts`.
 */
import type { TokenBucket } from "@x/swim/core/internal";

/** The work of one second: about 80 ms at worst. Unused work is not saved up beyond this. */
export const FILTER_WORK_PER_SECOND = 1_000_000;

/** There is not enough work left. */
export class FilterBudgetExhausted extends Error {}

/** Pays for one step of work. @throws {FilterBudgetExhausted} if it cannot. Then nothing is taken. */
export type ChargeWork = (work: number) => void;

/** One step may take half of what is left. So expensive filters leave enough for ordinary ones. */
export function chargeTo(budget: TokenBucket, nowMs: number): ChargeWork {
  return (work) => {
    if (work > budget.left(nowMs) / 2) throw new FilterBudgetExhausted();
    budget.charge(work, nowMs);
  };
}
