/**
 * Limits the work for all expressions of one request, such as a filtered list of members.
 *
 * Compiling is limited by its estimate, before it begins. Matching is limited by the processor time
 * that it has taken: its worst case is a thousand times its usual cost, so an estimate would refuse
 * ordinary requests in a large cluster. Expensive requests also share one allowance, so that many of
 * them in a row do not keep the process from answering pings.
 */
import { TokenBucket } from "@x/swim/core/internal";
import {
  compileRe2,
  DEFAULT_EXPRESSION_COST_LIMIT,
  Re2Error,
  type Re2Options,
} from "../queries/re2-expression.ts";

/** The most expressions in one request. */
export const REQUEST_EXPRESSION_LIMIT = 256;
/** A request may always take this much processor time, in milliseconds. The rest is shared: … */
const PER_REQUEST_CPU_MS = 20;
/** … at most this much at once, … */
const SHARED_CPU_BURST_MS = 500;
/** … and this share of the time in the long run. */
const SHARED_CPU_RATIO = 0.25;
/** See `re2-cost.ts`. */
const MS_PER_COST_UNIT = 0.01;

/** The clock is read after this much work at worst, about 10 ms: instructions times characters. */
const WORK_BETWEEN_READINGS = 100_000;

/** The milliseconds of processor time that expensive requests share. A refused one empties it, and leaves no debt. */
export function createCpuBudget(): TokenBucket {
  return new TokenBucket(1_000 * SHARED_CPU_RATIO, { burst: SHARED_CPU_BURST_MS, debtLimit: 0 });
}

let processCpuBudget: TokenBucket | undefined;

/** Make one for each request, and use it without waiting in between. */
export class RequestFilters {
  #count = 0;
  #costLeft = DEFAULT_EXPRESSION_COST_LIMIT;
  #workSinceReading = 0;
  #lastReading: NodeJS.CpuUsage | undefined;
  #freeMs = PER_REQUEST_CPU_MS;
  readonly #cpuBudget: TokenBucket;
  /** A request earns nothing while it runs. */
  readonly #startMs: number;

  /** @param allowance - default: one for the whole process. */
  constructor(
    allowance: TokenBucket = (processCpuBudget ??= createCpuBudget()),
    nowMs: number = performance.now(),
  ) {
    this.#cpuBudget = allowance;
    this.#startMs = nowMs;
  }

  /**
   * As `compileRe2`.
   *
   * @returns whether the expression matches anywhere in a text. This throws a `Re2Error` when the
   *   time of the request is used up.
   * @throws {Re2Error} also if the expressions so far are too many or too large together, or if
   *   other requests have used up the time.
   */
  compile(
    pattern: string,
    options: Pick<Re2Options, "bytesLimit"> = {},
  ): (text: string) => boolean {
    this.#count += 1;
    if (this.#count > REQUEST_EXPRESSION_LIMIT) {
      throw new Re2Error(`more than ${REQUEST_EXPRESSION_LIMIT} expressions in one request`);
    }
    const expression = compileRe2(pattern, {
      ...options,
      beforeCompile: (cost) => {
        this.#costLeft -= cost;
        if (this.#costLeft < 0)
          throw new Re2Error("the combined size of the expressions is too large");
        this.#chargeCpuMs(cost * MS_PER_COST_UNIT);
      },
    });
    return (text) => {
      this.#spend(expression.programSize * (text.length + 1));
      return expression.test(text);
    };
  }

  #spend(work: number): void {
    this.#workSinceReading += work;
    if (this.#workSinceReading < WORK_BETWEEN_READINGS) return;
    this.#workSinceReading = 0;
    const last = this.#lastReading;
    const { user, system } = (this.#lastReading = process.cpuUsage());
    if (last !== undefined) this.#chargeCpuMs((user - last.user + system - last.system) / 1_000);
  }

  #chargeCpuMs(ms: number): void {
    const sharedMs = ms - this.#freeMs;
    this.#freeMs = Math.max(0, -sharedMs);
    if (sharedMs <= 0) return;
    const leftMs = this.#cpuBudget.left(this.#startMs);
    this.#cpuBudget.charge(sharedMs, this.#startMs);
    if (sharedMs > leftMs) {
      throw new Re2Error(
        "this filter and other recent filters use too much CPU time: simplify the filter, or retry later",
      );
    }
  }
}
