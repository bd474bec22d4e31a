/**
 * Writes JSON as the reference does, since scripts depend on it.
 *
 * Source: CLI specification §4.
 */

/** `"\ud83d"` as an escape is half of a character; any other escape is kept. */
const ESCAPES = /\\(?:(ud[89a-f][0-9a-f]{2})|.)/g;

/**
 * Like `JSON.stringify`, but with U+FFFD for everything that is not Unicode. Bytes in names and tags
 * that are not UTF-8 are lone surrogates in the program, and some readers refuse their escapes.
 */
export function unicodeJson(value: unknown, indent?: number): string {
  return JSON.stringify(value, null, indent).replaceAll(ESCAPES, (escape, half?: string) =>
    half === undefined ? escape : "\ufffd",
  );
}

/**
 * Formats JSON with two-space indentation, escaping `<`, `>`, `&` and the two Unicode line
 * separators. The order of keys is kept. There is no newline at the end.
 */
export function jsonText(value: unknown): string {
  return unicodeJson(value, 2).replaceAll(/[<>&\u2028\u2029]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}

/** A copy with sorted keys, as the reference writes maps. */
export function sortedKeys<Value>(map: Readonly<Record<string, Value>>): Record<string, Value> {
  return Object.fromEntries(Object.entries(map).sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** The fields of a JSON text from another member; none if it is no JSON. */
export function parsedObject(line: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(line)) as Readonly<Record<string, unknown>>;
  } catch {
    return {};
  }
}

/** The JSON of a value that has members in it. */
export function membersJson(value: object): string {
  return JSON.stringify(value, (_, each: unknown) =>
    each instanceof Uint8Array ? Array.from(each) : each,
  );
}
