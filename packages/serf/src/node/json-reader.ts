/**
 * Reads the JSON of files that people edit.
 *
 * `JSON.parse` makes the value, after a check of our own. Its errors would quote the text, which may
 * be a key, and do not always name the position. The check has the reference's messages, and finds
 * the end of the first value, which alone counts in a configuration file.
 *
 * Source: agent specification §2.
 */

/** A value in a JSON text. */
export type JsonValue =
  | null
  | boolean
  | number
  | string
  | readonly JsonValue[]
  | { readonly [key: string]: JsonValue };

/** The text is not JSON. The message names the position. */
export class JsonError extends Error {
  override readonly name = "JsonError";
}

/** How deep arrays and objects may be nested. */
export const DEPTH_LIMIT = 64;
const WORDS = ["true", "false", "null"];
const SPACE = /[ \t\r\n]*/y;
const DIGITS = /\d+/y;
// oxlint-disable-next-line no-control-regex -- JSON forbids them inside texts
const PLAIN_TEXT = /[^"\\\u0000-\u001f]*/y;

/**
 * Reads a text that contains exactly one value.
 *
 * @throws {JsonError} `unexpected end of JSON input` for a cut or empty file; otherwise the invalid
 *   character with line and column, also if it follows the value.
 */
export function readJson(text: string): JsonValue {
  const reader = new JsonReader(text, "unexpected end of JSON input");
  const value = reader.readValue();
  if (!reader.skipToEnd()) throw reader.unexpected("after top-level value");
  return value;
}

/**
 * Reads the first value of a text, and ignores the rest.
 *
 * @param onRepeatedKey - gets each key that its object has had before. The last value counts.
 * @throws {JsonError} `EOF` for a file without a value, `unexpected EOF` for a cut one,
 *   otherwise the offending character with line and column.
 *
 * @example
 * readFirstJson('{"a": 1} and the rest'); // => { a: 1 }
 */
export function readFirstJson(text: string, onRepeatedKey?: (key: string) => void): JsonValue {
  const reader = new JsonReader(text, "unexpected EOF", onRepeatedKey);
  if (reader.skipToEnd()) throw new JsonError("EOF");
  return reader.readValue();
}

class JsonReader {
  readonly #text: string;
  readonly #cutMessage: string;
  readonly #onRepeatedKey: ((key: string) => void) | undefined;
  #at = 0;

  /** @param cutMessage - the error for a text that ends too early. */
  constructor(text: string, cutMessage: string, onRepeatedKey?: (key: string) => void) {
    this.#text = text.startsWith("\ufeff") ? text.slice(1) : text;
    this.#cutMessage = cutMessage;
    this.#onRepeatedKey = onRepeatedKey;
  }

  readValue(): JsonValue {
    const start = this.#at;
    this.#skipValue(0);
    return JSON.parse(this.#text.slice(start, this.#at)) as JsonValue;
  }

  /** Skips white space. @returns whether the text ends after it. */
  skipToEnd(): boolean {
    this.#take(SPACE);
    return this.#at === this.#text.length;
  }

  /** The error for the next character. */
  unexpected(context: string): JsonError {
    const code = this.#text.codePointAt(this.#at);
    if (code === undefined) return new JsonError(this.#cutMessage);
    const character = String.fromCodePoint(code);
    const shown = { "'": "\\'", '"': '"' }[character] ?? JSON.stringify(character).slice(1, -1);
    return this.#fault(`invalid character '${shown}' ${context}`);
  }

  #skipValue(depth: number): void {
    if (depth > DEPTH_LIMIT) throw this.#fault(`nesting deeper than ${DEPTH_LIMIT}`);
    this.#take(SPACE);
    if (this.#take("{")) return this.#skipObject(depth);
    if (this.#take("[")) return this.#skipArray(depth);
    if (this.#take('"')) return this.#skipString();
    const word = WORDS.find((each) => each[0] === this.#text[this.#at]);
    if (word === undefined) return this.#skipNumber();
    for (const letter of word) this.#expect(letter, `in literal ${word} (expecting '${letter}')`);
  }

  #skipObject(depth: number): void {
    if (this.#takeAfterSpace("}")) return;
    const keys = new Set<string>();
    do {
      const key = this.#readKey();
      if (keys.has(key)) this.#onRepeatedKey?.(key);
      keys.add(key);
      this.#take(SPACE);
      this.#expect(":", "after object key");
      this.#skipValue(depth + 1);
    } while (this.#takeAfterSpace(","));
    this.#expect("}", "after object key:value pair");
  }

  #readKey(): string {
    this.#take(SPACE);
    const start = this.#at;
    this.#expect('"', "looking for beginning of object key string");
    this.#skipString();
    return JSON.parse(this.#text.slice(start, this.#at)) as string;
  }

  #skipArray(depth: number): void {
    if (this.#takeAfterSpace("]")) return;
    do this.#skipValue(depth + 1);
    while (this.#takeAfterSpace(","));
    this.#expect("]", "after array element");
  }

  #skipString(): void {
    while (this.#take(PLAIN_TEXT) && this.#take("\\")) {
      const digitCount = this.#text[this.#at] === "u" ? 4 : 0;
      this.#expect(/["\\/bfnrtu]/y, "in string escape code");
      for (let digit = 0; digit < digitCount; digit += 1) {
        this.#expect(/[0-9a-f]/iy, "in \\u hexadecimal character escape");
      }
    }
    this.#expect('"', "in string literal");
  }

  #skipNumber(): void {
    const context = this.#take("-") ? "in numeric literal" : "looking for beginning of value";
    if (!this.#take("0")) this.#expect(DIGITS, context);
    if (this.#take(".")) this.#expect(DIGITS, "after decimal point in numeric literal");
    if (this.#take(/e[+-]?/iy)) this.#expect(DIGITS, "in exponent of numeric literal");
  }

  #expect(wanted: string | RegExp, context: string): void {
    if (!this.#take(wanted)) throw this.unexpected(context);
  }

  #takeAfterSpace(character: string): boolean {
    return this.#take(SPACE) && this.#take(character);
  }

  /** Moves past a character, or past the match of a sticky expression. @returns whether it is next. */
  #take(wanted: string | RegExp): boolean {
    if (typeof wanted === "string") {
      if (this.#text[this.#at] !== wanted) return false;
      this.#at += 1;
    } else {
      wanted.lastIndex = this.#at;
      if (!wanted.test(this.#text)) return false;
      this.#at = wanted.lastIndex;
    }
    return true;
  }

  #fault(what: string): JsonError {
    const before = this.#text.slice(0, this.#at).split("\n");
    return new JsonError(
      `${what} (line ${before.length}, column ${(before.at(-1) ?? "").length + 1})`,
    );
  }
}
