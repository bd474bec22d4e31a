/**
 * Limits the work for the filters of all queries together, so that a stream of expensive ones does
 * not keep a member from answering pings. Work is counted as in `query-filter.ts`.
 */

/** The work of one second: about 80 ms at worst. Unused work is not saved up beyond this. */
export const FILTER_WORK_PER_SECOND = 1_000_000;

/** There is not enough work left. */
export class FilterBudgetSpent extends Error {}

/** An amount of work that filters may use. */
export class FilterBudget {
  readonly #limit: number;
  #left: number;
  #refilledMs = 0;

  constructor(limit: number) {
    this.#limit = limit;
    this.#left = limit;
  }

  /** Adds the whole amount for each second that has passed. */
  refill(nowMs: number): void {
    const added = (Math.max(0, nowMs - this.#refilledMs) / 1_000) * this.#limit;
    this.#left = Math.min(this.#limit, this.#left + added);
    this.#refilledMs = nowMs;
  }

  /**
   * One step may take half of what is left. So expensive filters leave enough for ordinary ones.
   *
   * @throws {FilterBudgetSpent} if `work` is more. Then nothing is taken.
   */
  spend(work: number): void {
    if (work > this.#left / 2) throw new FilterBudgetSpent();
    this.#left -= work;
  }
}
