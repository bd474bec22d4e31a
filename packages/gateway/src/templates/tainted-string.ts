/**
 * Taint tracking, which prevents members from injecting syntax into rendered files.
 *
 * Member names and tags are untrusted, so a value that contains unsafe characters is marked as
 * tainted. A template may compare, split and quote a tainted string. If the string would reach the
 * output unquoted, its instance or member is omitted.
 */

/** The member or instance that supplied a tainted string. */
export interface TaintOwner {
  readonly member: string;
  /**
   * The ID of the instance that supplied the string. Absent if the string belongs to the member
   * itself, such as its name or one of its tags.
   */
  readonly instance?: string;
}

/** Where a tainted string came from: the member or instance, and the field. */
export interface TaintOrigin extends TaintOwner {
  /** The field that the string came from, such as `name` or `tag KEY`. It is shown in warnings. */
  readonly place: string;
  readonly text: string;
}

/**
 * The sources of a tainted string. An `undefined` entry stands for an unknown source. That happens
 * when a decoding filter, such as `url_decode`, turns untainted input into an unsafe string.
 */
export type Origins = readonly (TaintOrigin | undefined)[];

/**
 * Characters that can break out of a token in a typical configuration file: whitespace, control and
 * bidirectional characters, quotes, brackets and metacharacters. Zero-width joiners are allowed.
 */
const UNSAFE_CHARACTER =
  /(?![\u200c\u200d])[\s\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Z}"'`{}()[\]<>;,#$&|\\*?!]/u;

/** Checks whether a string needs quoting. */
function hasUnsafeCharacter(text: string): boolean {
  return UNSAFE_CHARACTER.test(text);
}

/**
 * An untrusted string that is unsafe to output without quoting, with a record of where it came
 * from. The fields are private so that templates cannot read them.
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

  /** Makes a `for` loop over a tainted string run once, as Liquid does for a plain string. */
  *[Symbol.iterator](): Iterator<TaintedString, undefined> {
    yield this;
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

/** Unwraps a tainted string. Other values are returned unchanged. */
export function untaint(value: unknown): unknown {
  return value instanceof TaintedString ? value.valueOf() : value;
}

/** Taints a string if it needs quoting. */
export function taintIfUnsafe(text: string, origins: Origins): string | TaintedString {
  return hasUnsafeCharacter(text) ? new TaintedString(text, origins) : text;
}

/** Collects the origins of all tainted strings in a value, including in nested arrays. */
export function originsIn(value: unknown): Origins {
  if (value instanceof TaintedString) return value.origins;
  return Array.isArray(value) ? value.flatMap(originsIn) : [];
}
