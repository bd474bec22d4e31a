/**
 * Parses tags on the command line: `key=value`.
 *
 * Source: agent specification §1, §2.
 */

/** Thrown when a string is not a valid tag. `message` matches HashiCorp Serf. */
export class TagError extends Error {
  override readonly name = "TagError";
}

/**
 * Parses a tag in the form `NAME=VALUE`.
 *
 * @returns name and value. The value may be empty and may contain further `=`.
 * @throws {TagError} `Invalid tag: 'foo'` if the text has no `=` or the name is empty.
 *
 * @example
 * parseTag("role=web"); // => ["role", "web"]
 */
export function parseTag(text: string): readonly [name: string, value: string] {
  const equals = text.indexOf("=");
  if (equals <= 0) throw new TagError(`Invalid tag: '${text}'`);
  return [text.slice(0, equals), text.slice(equals + 1)];
}
