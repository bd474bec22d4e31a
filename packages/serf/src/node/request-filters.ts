/**
 * Limits the work for all expressions of one request, such as a filtered list of members.
 *
 * Compiling is limited by its estimate, before it begins. Matching is limited by the processor time
 * that it has taken: its worst case is a thousand times its usual cost, so an estimate would refuse
 * ordinary requests in a large cluster.
 */
import {
  compileRe2,
  DEFAULT_EXPRESSION_COST_LIMIT,
  Re2Error,
  type Re2Options,
} from "../queries/re2-expression.ts";

/** The most expressions in one request. */
export const REQUEST_EXPRESSION_LIMIT = 256;
/** The most processor time for matching them, in milliseconds. */
export const REQUEST_MATCHING_LIMIT_MS = 500;

/** The clock is read after this much work at worst, about 10 ms: instructions times characters. */
const WORK_BETWEEN_READINGS = 100_000;

/** Make one for each request, and use it without waiting in between. */
export class RequestFilters {
  #count = 0;
  #costLeft = DEFAULT_EXPRESSION_COST_LIMIT;
  #workSinceReading = 0;
  #firstReading: NodeJS.CpuUsage | undefined;

  /**
   * As `compileRe2`.
   *
   * @returns whether the expression matches anywhere in a text. This throws a `Re2Error` when the
   *   time of the request is used up.
   * @throws {Re2Error} also if the expressions so far are too many, or too large together.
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
        if (this.#costLeft < 0) throw new Re2Error("the expressions are too large together");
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
    this.#firstReading ??= process.cpuUsage();
    const { user, system } = process.cpuUsage(this.#firstReading);
    if ((user + system) / 1_000 > REQUEST_MATCHING_LIMIT_MS) {
      throw new Re2Error(`matching takes more than ${REQUEST_MATCHING_LIMIT_MS} ms`);
    }
  }
}
