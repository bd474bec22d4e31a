/**
 * Makes text from other members safe to print.
 *
 * Any member can choose names, tags and answers. Control characters in them would control a
 * terminal, and a line break would add a false line to a list. Programs get the exact text from
 * `-format=json`.
 */
import { harmless } from "@x/agent/formats/internal";
import type { Terminal } from "../terminal.ts";

type Output = Pick<Terminal, "isInteractive">;

/** Everything that some reader of lines takes for the end of one. */
const LINE_BREAKS = /[\n\v\f\r\u0085\u2028\u2029]/g;

/** JSON escapes the other control characters itself. */
const HIGH_CONTROLS = /[\u007f-\u009f]/g;

function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/**
 * Escapes line breaks, for terminals and programs alike.
 *
 * @example
 * withoutLineBreaks("a\r\nb"); // => "a\\x0d\\nb"
 */
export function escapeLineBreaks(text: string): string {
  return text.replaceAll(LINE_BREAKS, (found) => {
    if (found === "\n") return "\\n";
    return found < "\u2028" ? harmless(found) : unicodeEscape(found);
  });
}

/** A text that may have several lines. Control characters are escaped only for terminals. */
export function sanitiseText(terminal: Output, text: string): string {
  return terminal.isInteractive ? harmless(text) : text;
}

/** A name or value that stands within a line. */
export function sanitiseValue(terminal: Output, text: string): string {
  return sanitiseText(terminal, escapeLineBreaks(text));
}

/** A JSON text, which keeps its meaning. */
export function sanitiseJson(terminal: Output, json: string): string {
  return terminal.isInteractive ? json.replaceAll(HIGH_CONTROLS, unicodeEscape) : json;
}
