/**
 * Estimates the cost of compiling an expression before it is compiled.
 *
 * Matching is linear, but compiling can be expensive. A thousand bytes such as `a{1000}b{1000}…`
 * become a hundred thousand instructions, and each `\pL` stands for hundreds of ranges, so one
 * short expression could block a member for a second. This scan is no parser and does not check the
 * syntax. It only adds up costs, and estimates too much rather than too little.
 *
 * One unit is about ten microseconds, on a machine of 2026, for an expression that is not cached.
 */

/** Costs in units, for parts that are no plain characters; see `bench/query-filter.bench.ts`. */
const UNICODE_CLASS_COST = 100;
const SHORTHAND_CLASS_COST = 10;
const BRACKET_CLASS_COST = 10;
const ANY_CHARACTER_COST = 4;

/** When case is ignored, the compiler visits each character of a range: this many in one unit, … */
const FOLDED_CHARACTERS_PER_UNIT = 200;
/** … up to the last one that has another case. Source: `MAX_FOLD` in re2js. */
const LAST_FOLDED_CHARACTER = 0x1e943;

const IGNORES_CASE = /\(\?[a-zA-Z]*i/;
/** One character, however it is written. */
const CHARACTER = /\\x\{(?<hex>[\da-fA-F]+)\}|\\?[^]/gu;

/** The greatest repetition count that RE2 allows. The compiler refuses greater ones quickly. */
const MAX_REPETITIONS = 1000;

const UNICODE_CLASS = /\\[pP](?:\{[^}]*\}|.)/;
const SHORTHAND_CLASS = /\\[dDwWsS]/;

/** One item of a class such as `[a-z]`. */
const CLASS_ITEM = new RegExp(`\\[:[^\\]]*:\\]|${UNICODE_CLASS.source}|\\\\[^]?|[^\\]\\\\]`, "g");

/** One part of an expression. A closing bracket in the first position of a class is a character. */
const PART = new RegExp(
  [
    // A repetition after one of these applies to the part before it.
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

/** For reading a part once, and for its instructions, which a repetition multiplies. */
interface Cost {
  reading: number;
  instructions: number;
}

/**
 * The greatest cost of compiling `pattern`, in units; an estimate.
 *
 * @example
 * estimateRe2Cost("^web[0-9]+$"); // => 20
 */
export function estimateRe2Cost(pattern: string): number {
  /** The sums of the open groups, the whole expression first. */
  const groups: Cost[] = [{ reading: 0, instructions: 0 }];
  /** The part that a following repetition applies to. */
  let last: Cost = { reading: 0, instructions: 0 };
  const next = (part: Cost): void => {
    const group = groups.at(-1) as Cost;
    group.reading += last.reading;
    group.instructions += last.instructions;
    last = part;
  };
  const close = (): void => {
    next({ reading: 0, instructions: 0 });
    if (groups.length > 1) last = groups.pop() as Cost;
  };
  for (const { groups: found = {} } of pattern.matchAll(PART)) {
    const { any, closing, items, least, most, opening, quoted, shorthand, unicode } = found;
    if (found["transparent"] !== undefined) last.instructions += 1;
    else if (least !== undefined) {
      const count = Math.max(1, Number(least), Number(most ?? 0));
      last.instructions *= Math.min(count, MAX_REPETITIONS) + 1;
    } else if (opening !== undefined) {
      next({ reading: 0, instructions: 0 });
      groups.push({ reading: 2, instructions: 2 });
    } else if (closing !== undefined) close();
    else if (quoted !== undefined) next({ reading: 0, instructions: quoted.length });
    else {
      let reading = 0;
      if (unicode !== undefined) reading = UNICODE_CLASS_COST;
      if (shorthand !== undefined) reading = SHORTHAND_CLASS_COST;
      if (any !== undefined) reading = ANY_CHARACTER_COST;
      if (items !== undefined) reading = classCost(items);
      next({ reading, instructions: 1 });
    }
  }
  while (groups.length > 1) close();
  close();
  const [{ reading, instructions }] = groups as [Cost];
  return reading + instructions + foldingCost(pattern);
}

/** Takes every hyphen for a range, and the flag `i` for the whole expression. */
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
