/**
 * A recursive descent parser for Consul's `?filter` expressions.
 *
 * Source: https://developer.hashicorp.com/consul/api-docs/features/filtering
 */
import { HttpProblem } from "../http/problem-details.ts";

/** The maximum length of a filter, in characters. */
export const FILTER_LENGTH_LIMIT = 4_096;
/** How deeply brackets and `not` may be nested. */
export const FILTER_DEPTH_LIMIT = 32;

/** A comparison on one field. `"a" in F` is represented as `contains`. */
export interface FieldTest {
  readonly kind: "test";
  readonly path: readonly string[];
  readonly operator: "equals" | "contains" | "empty" | "matches";
  /**
   * Whether the operator is negated, as in `!=`. For a path through an array, this differs from a
   * leading `not`. `Checks.Status != passing` matches if any check is not passing, whereas
   * `not Checks.Status == passing` matches only if no check is passing.
   */
  readonly isNegated: boolean;
  readonly value: string;
}

export type Expression =
  | FieldTest
  | { readonly kind: "not"; readonly part: Expression }
  | { readonly kind: "and" | "or"; readonly parts: readonly Expression[] };

const QUOTED = /"(?:[^"\\]|\\.)*"|`[^`]*`/y;
const NAME = /[a-z][\w/-]*/iy;
const NUMBER = /-?\d+(?:\.\d+)?(?![\w.])/y;
const AFTER_FIELD: readonly (readonly [RegExp, FieldTest["operator"]])[] = [
  [/[=!]=/y, "equals"],
  [/is\s+(?:not\s+)?empty\b/y, "empty"],
  [/(?:not\s+)?contains\b/y, "contains"],
  [/(?:not\s+)?matches\b/y, "matches"],
];

/** @throws {HttpProblem} 400 if the filter is invalid or too long. */
export function parseFilter(text: string): Expression {
  if (text.length > FILTER_LENGTH_LIMIT)
    rejectFilter(`it has more than ${FILTER_LENGTH_LIMIT} characters`);
  return new FilterParser(text).parseAll();
}

/** Throws a 400 `HttpProblem` that says why the filter is invalid. */
export function rejectFilter(why: string): never {
  throw new HttpProblem(400, `Invalid value for ?filter: ${why}`);
}

class FilterParser {
  readonly #text: string;
  #offset = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parseAll(): Expression {
    const expression = this.#parseOr(0);
    return this.#take(/$/y) === undefined
      ? this.#expected('"and", "or" or the end of the filter')
      : expression;
  }

  #parseOr(depth: number): Expression {
    const all = (): Expression => ({
      kind: "and",
      parts: this.#parseSeries(/and\b/y, () => this.#parseUnary(depth)),
    });
    return { kind: "or", parts: this.#parseSeries(/or\b/y, all) };
  }

  #parseSeries(between: RegExp, read: () => Expression): readonly Expression[] {
    const parts = [read()];
    while (this.#take(between) !== undefined) parts.push(read());
    return parts;
  }

  #parseUnary(depth: number): Expression {
    if (depth > FILTER_DEPTH_LIMIT)
      rejectFilter(`it is nested more than ${FILTER_DEPTH_LIMIT} levels deep`);
    if (this.#take(/not(?=[\s(])/y) !== undefined)
      return { kind: "not", part: this.#parseUnary(depth + 1) };
    if (this.#take(/\(/y) === undefined) return this.#test();
    const inner = this.#parseOr(depth + 1);
    return this.#take(/\)/y) === undefined ? this.#expected('"and", "or" or ")"') : inner;
  }

  #test(): FieldTest {
    const start = this.#offset;
    const first = this.#value() ?? this.#expected("a field or a value");
    const within = this.#take(/(?:not\s+)?in\b/y);
    if (within !== undefined) {
      const path = this.#path() ?? this.#expected("a field");
      return { kind: "test", path, operator: "contains", isNegated: within !== "in", value: first };
    }
    this.#offset = start;
    const path = this.#path() ?? this.#expected('a field, or "in" after the value');
    for (const [pattern, operator] of AFTER_FIELD) {
      const words = this.#take(pattern);
      if (words === undefined) continue;
      const value = operator === "empty" ? "" : (this.#value() ?? this.#expected("a value"));
      return { kind: "test", path, operator, isNegated: /not|!/.test(words), value };
    }
    return this.#expected("==, !=, in, not in, contains, is empty or matches");
  }

  /**
   * Parses a quoted string, a number or an unquoted value, which has the same syntax as a field
   * path.
   */
  #value(): string | undefined {
    return this.#quoted() ?? this.#take(NUMBER) ?? this.#path()?.join(".");
  }

  #path(): readonly string[] | undefined {
    const first = this.#take(NAME);
    if (first === undefined) return undefined;
    const path = [first];
    for (let mark; (mark = this.#take(/[.[]/y)) !== undefined;) {
      path.push((mark === "." ? this.#take(NAME) : this.#quoted()) ?? this.#expected("a name"));
      if (mark === "[" && this.#take(/]/y) === undefined) this.#expected("]");
    }
    return path;
  }

  #quoted(): string | undefined {
    const quoted = this.#take(QUOTED);
    if (quoted === undefined || quoted.startsWith("`")) return quoted?.slice(1, -1);
    try {
      return JSON.parse(quoted) as string;
    } catch {
      return rejectFilter(
        "a string has an unknown escape sequence: double each backslash, or use `backticks`",
      );
    }
  }

  /** Skips whitespace, and then consumes `pattern` if it matches. */
  #take(pattern: RegExp): string | undefined {
    while (/\s/.test(this.#text[this.#offset] ?? "")) this.#offset += 1;
    pattern.lastIndex = this.#offset;
    const found = pattern.exec(this.#text)?.[0];
    this.#offset += found?.length ?? 0;
    return found;
  }

  #expected(what: string): never {
    return rejectFilter(`at character ${this.#offset + 1}, expected ${what}`);
  }
}
