/**
 * Regular expressions from other members: RE2 syntax, matched in time linear in the text.
 *
 * The reference matches tags with Go's `regexp`, which is RE2. JavaScript's engine has another
 * syntax, and a few characters can make it run for ever. So this file uses a port of RE2.
 *
 * Source: Serf specification §3.6, §20 item 22.
 */
import { encodeName } from "@x/swim/wire/internal";
import { RE2JS } from "re2js";
import { estimateRe2Cost } from "./re2-cost.ts";

/** Longest expression by default, in bytes of UTF-8: as long as a whole query may be by default. */
export const DEFAULT_EXPRESSION_BYTES_LIMIT = 1024;

/**
 * Greatest compile cost by default, in the units of `estimateRe2Cost`: a tenth of a second. This is
 * for local callers; expressions from other members have a lower limit (`query-filter.ts`).
 */
export const DEFAULT_EXPRESSION_COST_LIMIT = 10_000;

/** A compiled expression. */
export interface Re2Expression {
  readonly pattern: string;
  /** Estimated cost of compiling it, in the units of `estimateRe2Cost`. */
  readonly compileCost: number;
  /** Size of the compiled program. Matching takes at most this times the text's length. */
  readonly programSize: number;
  /** Whether the expression matches anywhere in `text`. @throws {Re2Error} if the engine gives up. */
  test(text: string): boolean;
}

/** Options of `compileRe2`. */
export interface Re2Options {
  /** Default `DEFAULT_EXPRESSION_BYTES_LIMIT`. */
  readonly bytesLimit?: number;
  /** Default `DEFAULT_EXPRESSION_COST_LIMIT`. */
  readonly costLimit?: number;
  /** Called with the estimated cost before the engine compiles. It may throw to prevent that. */
  readonly beforeCompile?: (cost: number) => void;
}

/** The pattern is not a valid RE2 expression, or is too long or too expensive. */
export class Re2Error extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "Re2Error";
  }
}

/** A surrogate without its partner: the bytes were not UTF-8, or the text is not valid Unicode. */
const LONE_SURROGATE = /\p{Surrogate}/u;
const LONE_SURROGATES = /\p{Surrogate}/gu;

/** Only plain characters, perhaps with anchors. */
const LITERAL_PATTERN = /^(\^?)([\w !"#%&',/:;<=>@`~-]*)(\$?)$/;

/**
 * Compiles an RE2 expression. It may match anywhere in a text: write `^(?:…)$` to match the whole
 * text.
 *
 * In a text, a byte that is not valid UTF-8 counts as the character U+FFFD, as in Go.
 *
 * @throws {Re2Error} with Go's text, e.g. `error parsing regexp: missing closing ): \`(\``.
 *
 * @example
 * compileRe2("^web").test("webserver"); // => true
 */
export function compileRe2(pattern: string, options: Re2Options = {}): Re2Expression {
  const bytesLimit = options.bytesLimit ?? DEFAULT_EXPRESSION_BYTES_LIMIT;
  // A byte makes at most one UTF-16 unit, so a very long pattern is refused without encoding it.
  if (pattern.length > bytesLimit || encodeName(pattern).length > bytesLimit) {
    throw new Re2Error(`error parsing regexp: expression longer than ${bytesLimit} bytes`);
  }
  if (LONE_SURROGATE.test(pattern)) {
    throw new Re2Error("error parsing regexp: invalid UTF-8");
  }
  const testPlain = literalMatcher(pattern);
  // The estimate has the same result for a plain pattern, but its first use takes a millisecond.
  const compileCost = testPlain === undefined ? estimateRe2Cost(pattern) : pattern.length;
  if (compileCost > (options.costLimit ?? DEFAULT_EXPRESSION_COST_LIMIT)) {
    throw new Re2Error("error parsing regexp: expression too large");
  }
  if (testPlain !== undefined) {
    return { pattern, compileCost, programSize: pattern.length + 1, test: testPlain };
  }
  options.beforeCompile?.(compileCost);
  const compiled = runEngine(() => RE2JS.compile(pattern));
  return {
    pattern,
    compileCost,
    programSize: compiled.programSize(),
    test: (text) => runEngine(() => compiled.test(text.replace(LONE_SURROGATES, "\ufffd"))),
  };
}

/** Whether `pattern` is a word, which is compared without the engine and costs next to nothing. */
export function isLiteralPattern(pattern: string): boolean {
  return LITERAL_PATTERN.test(pattern);
}

/** Most expressions are a word with or without anchors. They need no engine (20 ms to load). */
function literalMatcher(pattern: string): ((text: string) => boolean) | undefined {
  const [whole, start, word = "", end] = LITERAL_PATTERN.exec(pattern) ?? [];
  if (whole === undefined) return undefined;
  if (start === "^") {
    return end === "$" ? (text) => text === word : (text) => text.startsWith(word);
  }
  return end === "$" ? (text) => text.endsWith(word) : (text) => text.includes(word);
}

function runEngine<Result>(run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    // The pattern is the only input, so every error of the engine is an error in the pattern.
    throw new Re2Error(error instanceof Error ? error.message : String(error), { cause: error });
  }
}
