/**
 * Marks texts that members have chosen and that could break the syntax of a configuration file.
 *
 * Any member can choose its name and tags freely. A template may compare, split and quote such a
 * text. If it would be written to the file without quoting, its instance or member is left out.
 */

/** A member, or one of its instances. */
export interface TaintOwner {
  readonly member: string;
  /** The id; absent for the member itself. */
  readonly instance?: string;
}

/** Whose a text is, and what it is for. */
export interface TaintOrigin extends TaintOwner {
  /** `name` or `tag KEY`. */
  readonly place: string;
  readonly text: string;
}

/** Where a text comes from. `undefined` stands for a filter that has decoded some member's text. */
export type Origins = readonly (TaintOrigin | undefined)[];

/**
 * Characters that do not occur in a single word of a usual configuration file: white space, control
 * characters, marks for the writing direction, quotes, brackets and signs with a meaning. Joiners
 * inside a word count as letters.
 */
const UNSAFE_CHARACTER =
  /(?![\u200c\u200d])[\s\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Z}"'`{}()[\]<>;,#$&|\\*?!]/u;

/** Whether a text may be more than a single word. */
export function hasUnsafeCharacter(text: string): boolean {
  return UNSAFE_CHARACTER.test(text);
}

/**
 * A marked text. It behaves like its text, and remembers its origin. It has no property of its own,
 * because a template could read that.
 */
export class TaintedString {
  readonly #text: string;
  readonly #origins: Origins;

  constructor(text: string, origins: Origins) {
    this.#text = text;
    this.#origins = origins;
  }

  get origins(): Origins {
    return this.#origins;
  }

  get size(): number {
    return this.#text.length;
  }

  toString(): string {
    return this.#text;
  }

  valueOf(): string {
    return this.#text;
  }

  toJSON(): string {
    return this.#text;
  }

  /** In Liquid, a loop over a text runs once. */
  *[Symbol.iterator](): Iterator<TaintedString, undefined> {
    yield this;
  }

  /** Used by the operator `contains`. */
  indexOf(part: unknown): number {
    return this.#text.indexOf(String(part));
  }

  equals(other: unknown): boolean {
    return this.#text === untaint(other);
  }

  gt(other: unknown): boolean {
    return this.#text > String(other);
  }

  geq(other: unknown): boolean {
    return this.#text >= String(other);
  }

  lt(other: unknown): boolean {
    return this.#text < String(other);
  }

  leq(other: unknown): boolean {
    return this.#text <= String(other);
  }
}

/** Returns the text of a marked text, and any other value unchanged. */
export function untaint(value: unknown): unknown {
  return value instanceof TaintedString ? value.valueOf() : value;
}

/** Marks a text if it may be more than a word. */
export function taintIfUnsafe(text: string, origins: Origins): string | TaintedString {
  return hasUnsafeCharacter(text) ? new TaintedString(text, origins) : text;
}

/** The origins of all marked texts in a value, including nested lists. */
export function originsIn(value: unknown): Origins {
  if (value instanceof TaintedString) return value.origins;
  return Array.isArray(value) ? value.flatMap(originsIn) : [];
}
