/** Finds the members that should answer a query. */
import { TokenBucket } from "@x/swim/core/internal";
import type { SerfContext } from "../serf-context.ts";
import { encodeFilters } from "../wire/filter-codec.ts";
import { isPresent } from "./direct-query.ts";
import { FilterBudgetExhausted, chargeTo, type ChargeWork } from "./filter-cpu-budget.ts";
import { QueryFilterMatcher } from "./query-filter.ts";
import type { QueryParameters } from "./query-parameters.ts";

/** The member that this query is about does not answer it. */
const CONFLICT_QUERY = "_serf_conflict";

/** The most work for finding the members that pass a query's filters: half a second at worst. */
const EXPECTED_WORK_LIMIT = 6_000_000;

/** Applies the filters of own queries to the table of members. */
export class ExpectedResponders {
  readonly #context: SerfContext;
  readonly #matcher = new QueryFilterMatcher();

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** Empty if finding them is too much work, which is reported. */
  forQuery(query: string, parameters: QueryParameters): ReadonlySet<string> {
    if (parameters.probe !== undefined) return new Set(parameters.probe.names);
    try {
      const budget = new TokenBucket(0, { burst: EXPECTED_WORK_LIMIT });
      return this.#matchingMembers(query, parameters, chargeTo(budget, this.#context.nowMs));
    } catch (error) {
      if (!(error instanceof FilterBudgetExhausted)) throw error;
      const message = "query filters are too expensive to determine which members should respond";
      this.#context.report({ kind: "query-filter-unreadable", query, message });
      return new Set();
    }
  }

  #matchingMembers(
    queryName: string,
    parameters: QueryParameters,
    charge: ChargeWork,
  ): Set<string> {
    const { registry, name: self } = this.#context;
    const { filterNodes, filterTags } = parameters;
    const filters = filterTags === undefined ? undefined : encodeFilters({ tags: filterTags });
    // If a filter lists names, only those members are checked instead of all.
    const candidates =
      filterNodes === undefined || filterNodes.length === 0
        ? registry.entries()
        : filterNodes.map((name) => registry.find(name));
    const expected = new Set<string>();
    for (const entry of candidates) {
      if (!isPresent(entry)) continue;
      if (queryName === CONFLICT_QUERY && entry.name === self) continue;
      const { name, member } = entry;
      if (this.#matcher.matches(filters, name, member.tags, undefined, charge)) expected.add(name);
    }
    return expected;
  }
}
