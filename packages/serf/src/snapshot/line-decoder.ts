/**
 * Decodes snapshot lines, tolerating what an editor or PowerShell may introduce: `\r\n`, a
 * byte-order mark, UTF-16 and trailing spaces.
 *
 * The encoding is detected per line, because the member appends UTF-8 lines to the edited file.
 */
import { decodeName } from "@x/swim/wire/internal";

const BYTE_ORDER_MARK = "\u{FEFF}";

/** These lines end with a name, and a name may end with a space or a carriage return. */
const ENDS_WITH_NAME = /^(not-alive|# forget|# absent): /;

/** Decodes the lines of one file, in order. */
export class LineDecoder {
  /** Characters that the editor has added at the end of each line, as seen in an earlier line. */
  #tail = "";

  /** @param bytes - without the line break. */
  decode(bytes: Uint8Array): string {
    const text = decodeLine(bytes);
    if (ENDS_WITH_NAME.test(text)) {
      return text.endsWith(this.#tail) ? text.slice(0, text.length - this.#tail.length) : text;
    }
    const trimmed = text.trimEnd();
    // An incomplete line such as `clock: `: here the space belongs to the line.
    if (trimmed.endsWith(":")) return text;
    this.#tail = text.slice(trimmed.length);
    return trimmed;
  }
}

function decodeLine(bytes: Uint8Array): string {
  const [first, second, , fourth] = bytes;
  const hasMark = first === 0xff && second === 0xfe;
  // Zero bytes in the first two characters indicate UTF-16, since every line starts with ASCII.
  if (hasMark || (second === 0 && fourth === 0))
    return decodeUtf16(bytes.subarray(hasMark ? 2 : 0));
  const text = decodeName(bytes);
  return text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text;
}

function decodeUtf16(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at + 1 < bytes.length; at += 2) {
    text += String.fromCharCode((bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8));
  }
  return text;
}
