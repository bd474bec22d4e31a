/** Makes untrusted text safe to print. */

/**
 * Escapes characters that could control a terminal, and bytes that are not text (see `decodeName`).
 * Newlines are kept, since lists of errors contain them.
 *
 * @example
 * harmless("caf\udce9\r"); // => "caf\\xe9\\x0d"
 */
export function harmless(text: string): string {
  return text.replaceAll(UNSEEN, (found) => {
    return `\\x${(found.charCodeAt(0) & 0xff).toString(16).padStart(2, "0")}`;
  });
}

/** With the flag `u`, the halves of a valid surrogate pair do not match. */
// oxlint-disable-next-line no-control-regex -- control characters are what is looked for
const UNSEEN = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u{dc80}-\u{dcff}]/gu;

/** Escapes line breaks, so that received text cannot add a false line. */
export function oneLine(text: string): string {
  return text.replaceAll("\n", "\\n");
}

/** @returns the first `limit` characters of the text, and its full length if it is longer. */
export function shortened(text: string, limit: number): string {
  return text.length <= limit ? text : `${text.slice(0, limit)}… (${text.length} characters)`;
}
