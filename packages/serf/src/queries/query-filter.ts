/**
 * Decides by name and tags whether this member should answer a query.
 *
 * All filters must match. If a filter cannot be decoded, has an unknown type or contains an invalid
 * expression, this member does not answer. The query is still passed on to others; that is decided
 * elsewhere.
 *
 * Filters come from other members, so the work for one query is limited. Expressions run in linear
 * time (`re2-expression.ts`), the cost of compiling them is estimated first (`re2-cost.ts`), and
 * the total of all filters must stay below a limit. `filter-cpu-budget.ts` limits many queries together.
 *
 * Source: Serf specification §3.6, §10.2.
 */
import { WireError } from "@x/swim/wire";
import { setBounded } from "../core/bounded-map.ts";
import type { Tags } from "../member.ts";
import type { ChargeWork } from "./filter-cpu-budget.ts";
import {
  compileRe2,
  DEFAULT_EXPRESSION_BYTES_LIMIT,
  isLiteralPattern,
  Re2Error,
  type Re2Expression,
} from "./re2-expression.ts";
import { decodeFilter, type QueryFilter } from "../wire/filter-codec.ts";

/** Limits of a `QueryFilterMatcher`. */
export interface QueryFilterLimits {
  /** Longest expression, in bytes of UTF-8. */
  readonly expressionBytes: number;
  /** How many compiled expressions are kept for later queries. */
  readonly cachedExpressions: number;
  /**
   * The most work for one query, in instructions times characters of the tag's value; compiling
   * counts too. The default takes about 20 ms; a usual filter needs some thousands.
   */
  readonly work: number;
}

/** The default limits. */
export const defaultQueryFilterLimits: QueryFilterLimits = {
  expressionBytes: DEFAULT_EXPRESSION_BYTES_LIMIT,
  cachedExpressions: 32,
  work: 250_000,
};

/** How many steps of matching take as long as one unit of compiling (see `re2-cost.ts`). */
const WORK_PER_COMPILE_UNIT = 100;
/** The work of estimating that, for each character of an expression. */
const WORK_PER_ESTIMATED_CHARACTER = 10;

/**
 * A cached expression is compiled again after this many matched characters. In the worst case the
 * engine stores a state for each character, so this limits the memory of a malicious expression.
 */
const RECOMPILE_AFTER_CHARACTERS = 4096;

interface CachedExpression {
  readonly expression: Re2Expression;
  charactersLeft: number;
  /** By the value of the tag. A query that is asked again and again takes nothing of the budget. */
  readonly results: Map<string, boolean>;
}

/**
 * Applies filters, and keeps compiled expressions for later queries.
 *
 * Deviation: the reference has no limit for this work. Here a query beyond the limits is handled
 * like one with filters that cannot be decoded. Source: Serf specification §20 item 22.
 */
export class QueryFilterMatcher {
  readonly #limits: QueryFilterLimits;
  /** By pattern, least recently used first. */
  readonly #cache = new Map<string, CachedExpression>();

  constructor(limits: Partial<QueryFilterLimits> = {}) {
    this.#limits = { ...defaultQueryFilterLimits, ...limits };
  }

  /** How many compiled expressions are kept. */
  get cachedCount(): number {
    return this.#cache.size;
  }

  /**
   * Whether all filters match.
   *
   * @param filters - as received; `undefined` filters nothing.
   * @param name - this member's name, compared byte for byte.
   * @param onUnreadable - called with the reason, in the reference's words, if a filter cannot be
   *   applied. The result is then `false`.
   * @param charge - pays for the work that is really done.
   * @throws {FilterBudgetExhausted} if the budget does not allow a decision.
   */
  matches(
    filters: readonly Uint8Array[] | undefined,
    name: string,
    tags: Tags,
    onUnreadable?: (problem: string) => void,
    charge?: ChargeWork,
  ): boolean {
    try {
      return this.#passesAll(filters ?? [], name, tags, charge);
    } catch (error) {
      if (!(error instanceof UnreadableFilter)) throw error;
      onUnreadable?.(error.message);
      return false;
    }
  }

  #passesAll(
    filters: readonly Uint8Array[],
    name: string,
    tags: Tags,
    charge: ChargeWork | undefined,
  ): boolean {
    let workLeft = this.#limits.work;
    for (const encoded of filters) {
      const filter = readFilter(encoded);
      if (filter.kind === "node") {
        if (!filter.names.includes(name)) return false;
        continue;
      }
      const value = Object.hasOwn(tags, filter.tag) ? (tags[filter.tag] ?? "") : "";
      const pattern = filter.expression;
      const payer = isLiteralPattern(pattern) ? undefined : charge;
      const costLimit = workLeft / WORK_PER_COMPILE_UNIT;
      const cached = runExpression(pattern, () => this.#expression(pattern, costLimit, payer));
      const { expression } = cached;
      // A cached expression costs as much as a new one. Otherwise earlier queries would decide
      // which members answer this one.
      workLeft -= expression.compileCost * WORK_PER_COMPILE_UNIT;
      workLeft -= expression.programSize * value.length;
      if (workLeft < 0) throw new UnreadableFilter("query filters are too expensive to evaluate");
      if (!runExpression(pattern, () => testMemoised(cached, value, payer))) return false;
    }
    return true;
  }

  /** @throws {Re2Error} if the pattern does not compile. Then nothing is cached. */
  #expression(
    pattern: string,
    costLimit: number,
    charge: ChargeWork | undefined,
  ): CachedExpression {
    const known = this.#cache.get(pattern);
    this.#cache.delete(pattern);
    const isFresh = known !== undefined && known.charactersLeft > 0;
    const cached = isFresh ? known : this.#compile(pattern, costLimit, charge);
    setBounded(this.#cache, pattern, cached, this.#limits.cachedExpressions);
    return cached;
  }

  #compile(pattern: string, costLimit: number, charge: ChargeWork | undefined): CachedExpression {
    const bytesLimit = this.#limits.expressionBytes;
    charge?.(Math.min(pattern.length, bytesLimit) * WORK_PER_ESTIMATED_CHARACTER);
    const beforeCompile = (cost: number): void => charge?.(cost * WORK_PER_COMPILE_UNIT);
    const expression = compileRe2(pattern, { bytesLimit, costLimit, beforeCompile });
    return { expression, charactersLeft: RECOMPILE_AFTER_CHARACTERS, results: new Map() };
  }
}

function testMemoised(
  cached: CachedExpression,
  value: string,
  charge: ChargeWork | undefined,
): boolean {
  let result = cached.results.get(value);
  if (result === undefined) {
    charge?.(cached.expression.programSize * value.length);
    cached.charactersLeft -= value.length;
    result = cached.expression.test(value);
    cached.results.set(value, result);
  }
  return result;
}

/** A filter this member cannot apply; the message is what the reference logs. */
class UnreadableFilter extends Error {}

function readFilter(encoded: Uint8Array): QueryFilter {
  try {
    return decodeFilter(encoded);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const [type] = encoded;
    if (type === 0) throw new UnreadableFilter(`failed to decode filterNodeType: ${error.message}`);
    if (type === 1) throw new UnreadableFilter(`failed to decode filterTagType: ${error.message}`);
    throw new UnreadableFilter(`query has unrecognized filter type: ${type ?? "none"}`);
  }
}

function runExpression<Result>(pattern: string, run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof Re2Error)) throw error;
    throw new UnreadableFilter(`failed to compile filter regex (${pattern}): ${error.message}`);
  }
}
