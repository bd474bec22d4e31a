/**
 * Estimates the cost of compiling a regular expression, to protect against denial of service.
 *
 * RE2 matches in linear time, but compilation can be expensive. A 1,000-byte pattern such as
 * `a{1000}b{1000}…` expands to 100,000 instructions, and each `\pL` expands to hundreds of ranges.
 * One short pattern could therefore block a member for a second. The estimator adds up token costs
 * without validating the syntax, and errs on the high side.
 *
 * One cost unit is about 10 microseconds on 2026 hardware, for an expression that is not cached.
 */

/** The parsing cost of each kind of character class. See `bench/query-filter.bench.ts`. */
const UNICODE_CLASS_COST = 100;
const SHORTHAND_CLASS_COST = 10;
const BRACKET_CLASS_COST = 10;
const ANY_CHARACTER_COST = 4;

/**
 * To compile a case-insensitive range such as `(?i)[a-z]`, the engine visits every character in the
 * range. Visiting this many characters costs one unit.
 */
const FOLDED_CHARACTERS_PER_UNIT = 200;
/** The highest code point affected by case folding. Source: `MAX_FOLD` in re2js. */
const LAST_FOLDED_CHARACTER = 0x1e943;

const IGNORES_CASE = /\(\?[a-zA-Z]*i/;
/** Matches one literal or escaped character. */
const CHARACTER = /\\x\{(?<hex>[\da-fA-F]+)\}|\\?[^]/gu;

/** The maximum repetition count in RE2. The compiler rejects higher counts cheaply. */
const MAX_REPETITIONS = 1000;

const UNICODE_CLASS = /\\[pP](?:\{[^}]*\}|.)/;
const SHORTHAND_CLASS = /\\[dDwWsS]/;

/** One item of a class such as `[a-z]`. */
const CLASS_ITEM = new RegExp(`\\[:[^\\]]*:\\]|${UNICODE_CLASS.source}|\\\\[^]?|[^\\]\\\\]`, "g");

/** Matches one token of a pattern. A `]` at the start of a character class is a literal. */
const PART = new RegExp(
  [
    // Tokens that a repetition count skips over: `*`, `+`, `?`, an empty `\Q\E` and flag groups.
    // For example, the count in `a(?i){3}` applies to `a`.
    String.raw`(?<transparent>[*+?]|\\Q\\E|\(\?[a-zA-Z-]*\))`,
    String.raw`(?<quoted>\\Q[^]*?(?:\\E|$))`,
    `(?<unicode>${UNICODE_CLASS.source})`,
    String.raw`\\x(?:\{[^}]*\}|..)`,
    `(?<shorthand>${SHORTHAND_CLASS.source})`,
    String.raw`\[\^?(?<items>\]?(?:${CLASS_ITEM.source})*)\]?`,
    String.raw`(?<opening>\((?:\?(?:P?<[^>]*>|[a-zA-Z-]*:?))?)`,
    String.raw`(?<closing>\))`,
    String.raw`\{(?<least>\d+)(?:,(?<most>\d*))?\}`,
    String.raw`(?<any>\.)`,
    String.raw`\\?[^]`,
  ].join("|"),
  "g",
);

/** The cost of a subexpression. A repetition multiplies `instructions` but not `parsing`. */
interface Cost {
  parsing: number;
  instructions: number;
}

/**
 * Estimates the worst-case cost of compiling `pattern`, in units of about 10 microseconds.
 *
 * @example
 * estimateRe2Cost("^web[0-9]+$"); // => 20
 */
export function estimateRe2Cost(pattern: string): number {
  /** A stack of running totals, one per open group. Index 0 is the whole expression. */
  const groups: Cost[] = [{ parsing: 0, instructions: 0 }];
  /**
   * The cost of the latest token or group. It is not yet in its group's total, because a following
   * count such as `{3}` would multiply it.
   */
  let last: Cost = { parsing: 0, instructions: 0 };
  const next = (part: Cost): void => {
    const group = groups.at(-1) as Cost;
    group.parsing += last.parsing;
    group.instructions += last.instructions;
    last = part;
  };
  const close = (): void => {
    next({ parsing: 0, instructions: 0 });
    if (groups.length > 1) last = groups.pop() as Cost;
  };
  for (const { groups: found = {} } of pattern.matchAll(PART)) {
    const { any, closing, items, least, most, opening, quoted, shorthand, unicode } = found;
    if (found["transparent"] !== undefined) last.instructions += 1;
    else if (least !== undefined) {
      const count = Math.max(1, Number(least), Number(most ?? 0));
      last.instructions *= Math.min(count, MAX_REPETITIONS) + 1;
    } else if (opening !== undefined) {
      next({ parsing: 0, instructions: 0 });
      groups.push({ parsing: 2, instructions: 2 });
    } else if (closing !== undefined) close();
    else if (quoted !== undefined) next({ parsing: 0, instructions: quoted.length });
    else {
      let parsing = 0;
      if (unicode !== undefined) parsing = UNICODE_CLASS_COST;
      if (shorthand !== undefined) parsing = SHORTHAND_CLASS_COST;
      if (any !== undefined) parsing = ANY_CHARACTER_COST;
      if (items !== undefined) parsing = classCost(items);
      next({ parsing, instructions: 1 });
    }
  }
  while (groups.length > 1) close();
  close();
  const [{ parsing, instructions }] = groups as [Cost];
  return parsing + instructions + foldingCost(pattern);
}

/**
 * Estimates the cost of case folding. Conservatively assumes that every hyphen forms a range and
 * that an `i` flag applies to the whole expression.
 */
function foldingCost(pattern: string): number {
  if (!IGNORES_CASE.test(pattern)) return 0;
  const characters = Array.from(pattern.matchAll(CHARACTER), ({ 0: text, groups }) => {
    const hex = groups?.["hex"];
    const code = hex === undefined ? (text.codePointAt(0) ?? 0) : Number.parseInt(hex, 16);
    return { text, code: Math.min(code, LAST_FOLDED_CHARACTER) };
  });
  let foldedCount = 0;
  for (const [index, { text }] of characters.entries()) {
    if (text !== "-") continue;
    const width = (characters[index + 1]?.code ?? 0) - (characters[index - 1]?.code ?? 0);
    foldedCount += Math.max(0, width);
  }
  return Math.ceil(foldedCount / FOLDED_CHARACTERS_PER_UNIT);
}

function classCost(items: string): number {
  let cost = BRACKET_CLASS_COST;
  for (const [item] of items.replace(/^\]/, "").matchAll(CLASS_ITEM)) {
    cost += 1;
    if (UNICODE_CLASS.test(item)) cost += UNICODE_CLASS_COST;
    else if (SHORTHAND_CLASS.test(item)) cost += SHORTHAND_CLASS_COST;
  }
  return cost;
}
