/**
 * Equivalents of Go's `strconv` functions, which HashiCorp Serf uses to parse booleans and integers
 * and to quote strings.
 */

const TRUE_STRINGS = new Set(["1", "t", "T", "true", "TRUE", "True"]);
const FALSE_STRINGS = new Set(["0", "f", "F", "false", "FALSE", "False"]);

/**
 * Parses a boolean like Go's `strconv.ParseBool`. Returns `undefined` if the text is not a boolean.
 */
export function parseBooleanText(text: string): boolean | undefined {
  if (TRUE_STRINGS.has(text)) return true;
  if (FALSE_STRINGS.has(text)) return false;
  return undefined;
}

const INTEGER_PATTERN = /^[+-]?(?:0[xX][0-9a-fA-F_]+|0[oO]?[0-7_]+|0[bB][01_]+|[0-9][0-9_]*)$/;
const LARGEST_INTEGER = 2n ** 63n - 1n;

/**
 * Parses an integer in Go's syntax, as HashiCorp Serf does. The syntax allows a sign, a `0x`, `0o`
 * or `0b` prefix, and underscores between digits. A leading zero means octal.
 *
 * @throws {RangeError} if the value does not fit in a signed 64-bit integer.
 * @throws {SyntaxError} if the text is not an integer.
 */
export function parseIntegerText(text: string): number {
  const bare = text.replace(/^[+-]/, "");
  if (!INTEGER_PATTERN.test(text) || /__|_$/.test(bare) || bare.startsWith("_")) {
    throw new SyntaxError("parse error");
  }
  let digits = bare.replaceAll("_", "");
  if (/^0[0-7]+$/.test(digits)) digits = `0o${digits.slice(1)}`;
  const magnitude = BigInt(digits);
  const value = text.startsWith("-") ? -magnitude : magnitude;
  if (value > LARGEST_INTEGER || value < -LARGEST_INTEGER - 1n) {
    throw new RangeError("value out of range");
  }
  return Number(value);
}

/**
 * Quotes a string like Go's `%q`.
 *
 * @example
 * goQuote('a"b'); // => "\"a\\\"b\""
 */
export function goQuote(text: string): string {
  let quoted = '"';
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0;
    const short = SHORT_ESCAPES.get(character);
    if (short !== undefined) quoted += short;
    else if (code < 0x20 || code === 0x7f) quoted += `\\x${code.toString(16).padStart(2, "0")}`;
    else if (code >= 0xdc80 && code <= 0xdcff) quoted += `\\x${(code - 0xdc00).toString(16)}`;
    else if (/\p{C}|\p{Zl}|\p{Zp}|(?! )\p{Zs}/u.test(character)) quoted += unicodeEscape(code);
    else quoted += character;
  }
  return `${quoted}"`;
}

const SHORT_ESCAPES = new Map([
  ['"', '\\"'],
  ["\\", "\\\\"],
  ["\u0007", "\\a"],
  ["\b", "\\b"],
  ["\f", "\\f"],
  ["\n", "\\n"],
  ["\r", "\\r"],
  ["\t", "\\t"],
  ["\v", "\\v"],
]);

function unicodeEscape(code: number): string {
  return code > 0xffff
    ? `\\U${code.toString(16).padStart(8, "0")}`
    : `\\u${code.toString(16).padStart(4, "0")}`;
}
