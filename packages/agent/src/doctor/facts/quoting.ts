/**
 * Puts text from other machines into findings.
 *
 * Any member can choose its name and the output of its checks, and operators paste the commands of
 * findings into a shell. So such text is quoted unless it is harmless, and never has a line break.
 */
import { joinHostPort } from "@x/swim/address/internal";
import { shortened } from "../../log/log-line.ts";

const SAFE_WORD = /^[\w@%+=:,./-]+$/;
/** Control characters, those that change the direction of text, and bytes that are not text. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
const NAME_LIMIT = 256;
const TEXT_LIMIT = 400;
const LISTED_NAMES = 5;

/** A sentence or a log line from elsewhere, in quotes. */
export function quoted(text: string, limit: number = TEXT_LIMIT): string {
  return JSON.stringify(shortened(text.trim(), limit)).replaceAll(
    UNPRINTABLE,
    (found) => `\\u{${found.codePointAt(0)?.toString(16)}}`,
  );
}

/**
 * A name or an address inside a sentence.
 *
 * @example
 * shown("web-1"); // => "web-1"
 * shown("a b"); // => '"a b"'
 */
export function quoteIfNeeded(name: string): string {
  const isPlain = name.length <= NAME_LIMIT && SAFE_WORD.test(name.replace(/^\[(.*)\]/, "$1"));
  return isPlain ? name : quoted(name, NAME_LIMIT);
}

/** `a, b, c, d, e and 4 more`. */
export function formatNameList(names: readonly string[]): string {
  const listed = names.slice(0, LISTED_NAMES).map(quoteIfNeeded).join(", ");
  const moreCount = names.length - LISTED_NAMES;
  return moreCount > 0 ? `${listed} and ${moreCount} more` : listed;
}

/**
 * One word of a command, which a POSIX shell passes on unchanged.
 *
 * @example
 * shellWord("it's"); // => "'it'\\''s'"
 */
export function shellWord(text: string): string {
  if (SAFE_WORD.test(text)) return text;
  const parts = text
    .replaceAll("'", "'\\''")
    .replaceAll(UNPRINTABLE, (found) => `'$'${octalBytes(found)}''`);
  return `'${parts}'`;
}

/** A byte of a name that is not UTF-8 is kept as a lone surrogate (`decodeName`). */
function octalBytes(character: string): string {
  const bytes = /\p{Cs}/u.test(character)
    ? [character.charCodeAt(0) & 0xff]
    : Buffer.from(character);
  return [...bytes].map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
}

/** `ip:port`, IPv6 in brackets. */
export function at({ address, port }: { readonly address: string; readonly port: number }): string {
  return joinHostPort(address, port);
}
