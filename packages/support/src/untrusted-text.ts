/** Makes untrusted text safe to print. */

/**
 * Escapes terminal control characters and invalid UTF-8 bytes (see `decodeUtf8`). Newlines are
 * kept, because error messages can span several lines.
 *
 * @example
 * escapeControls("caf\udce9\r"); // => "caf\\xe9\\x0d"
 */
export function escapeControls(text: string): string {
  return text.replaceAll(UNPRINTABLE, (found) => {
    return `\\x${(found.charCodeAt(0) & 0xff).toString(16).padStart(2, "0")}`;
  });
}

/**
 * Matches control characters other than tab and newline, and the lone surrogates that `decodeUtf8`
 * uses for invalid UTF-8 bytes. The `u` flag prevents matches inside valid surrogate pairs.
 */
// oxlint-disable-next-line no-control-regex -- matching control characters is intended
const UNPRINTABLE = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u{dc80}-\u{dcff}]/gu;

/** Escapes newlines to prevent log injection. */
export function oneLine(text: string): string {
  return text.replaceAll("\n", "\\n");
}

/** Truncates a string to `limit` characters. If it was longer, appends the original length. */
export function shortened(text: string, limit: number): string {
  return text.length <= limit ? text : `${text.slice(0, limit)}… (${text.length} characters)`;
}
