/**
 * Marks texts that members have chosen and that could break the syntax of a configuration file.
 *
 * Any member can choose its name and tags freely. A template may compare, split and quote such a
 * text. If it would be written to the file without quoting, its instance or member is left out.
 */

/** A member, or one of its instances. */
export interface TextOwner {
  readonly member: string;
  /** The id; absent for the member itself. */
  readonly instance?: string;
}

/** Whose a text is, and what it is for. */
export interface TextOrigin extends TextOwner {
  /** `name` or `tag KEY`. */
  readonly place: string;
  readonly text: string;
}

/** Where a text comes from. `undefined` stands for a filter that has decoded some member's text. */
export type Origins = readonly (TextOrigin | undefined)[];

/**
 * Characters that do not occur in a single word of a usual configuration file: white space, control
 * characters, marks for the writing direction, quotes, brackets and signs with a meaning. Joiners
 * inside a word count as letters.
 */
const WORD_END = /(?![\u200c\u200d])[\s\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Z}"'`{}()[\]<>;,#$&|\\*?!]/u;

/** Whether a text may be more than a single word. */
export function couldEndWord(text: string): boolean {
  return WORD_END.test(text);
}

/**
 * A marked text. It behaves like its text, and remembers its origin. It has no property of its own,
 * because a template could read that.
 */
export class MemberText {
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
  *[Symbol.iterator](): Iterator<MemberText, undefined> {
    yield this;
  }

  /** Used by the operator `contains`. */
  indexOf(part: unknown): number {
    return this.#text.indexOf(String(part));
  }

  equals(other: unknown): boolean {
    return this.#text === plain(other);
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
export function plain(value: unknown): unknown {
  return value instanceof MemberText ? value.valueOf() : value;
}

/** Marks a text if it may be more than a word. */
export function guarded(text: string, origins: Origins): string | MemberText {
  return couldEndWord(text) ? new MemberText(text, origins) : text;
}

/** The origins of all marked texts in a value, including nested lists. */
export function originsIn(value: unknown): Origins {
  if (value instanceof MemberText) return value.origins;
  return Array.isArray(value) ? value.flatMap(originsIn) : [];
}
