/** Patterns for member names: `*` matches any text, and a backslash escapes the next character. */

/** Returns the pattern that matches only this name. */
export function literalPattern(name: string): string {
  return name.replaceAll(/[\\*]/g, "\\$&");
}

/** A set of patterns. Matching never backtracks, and plain names cost one lookup in total. */
export class NamePatterns {
  readonly #names = new Set<string>();
  readonly #wildcards: Wildcard[] = [];

  constructor(patterns: readonly string[]) {
    for (const pattern of patterns) {
      const [first = "", ...rest] = splitAtStars(pattern);
      const last = rest.pop();
      if (last === undefined) this.#names.add(first);
      else this.#wildcards.push({ first, middle: rest.filter((part) => part !== ""), last });
    }
  }

  /** The number of patterns with a `*`, each of which is tried on every name. */
  get wildcardCount(): number {
    return this.#wildcards.length;
  }

  matches(name: string): boolean {
    return this.#names.has(name) || this.#wildcards.some((each) => matchesWildcard(each, name));
  }
}

/** The texts before, between and after a pattern's stars. */
interface Wildcard {
  readonly first: string;
  readonly middle: readonly string[];
  readonly last: string;
}

function splitAtStars(pattern: string): string[] {
  const parts = [""];
  for (const [token, escaped] of pattern.matchAll(/\\(.)|[^\\*]+|./gs)) {
    if (token === "*") parts.push("");
    else parts[parts.length - 1] += escaped ?? token;
  }
  return parts;
}

function matchesWildcard({ first, middle, last }: Wildcard, name: string): boolean {
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const part of middle) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return at + last.length <= name.length && name.endsWith(last);
}
