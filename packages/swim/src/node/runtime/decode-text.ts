/**
 * Decodes text files in the encodings that people use: UTF-8 or UTF-16, with or without a byte-order mark.
 *
 * PowerShell's `>` writes UTF-16; editors on Windows put a byte-order mark before UTF-8.
 */

/** The text of a file. @internal */
export interface DecodedText {
  /** Without a byte-order mark. */
  readonly text: string;
  /**
   * The first line, counted from 1, with bytes that are not valid in the file's encoding. They
   * are `U+FFFD` in the text. Such a file was probably saved in an older encoding (Windows-1252).
   */
  readonly invalidLine?: number;
}

/**
 * Decodes the bytes of a text file. Without a byte-order mark, it detects the encoding.
 *
 * @internal
 */
export function decodeText(bytes: Uint8Array): DecodedText {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes);
  if (!text.includes("\u{FFFD}")) return { text };
  const invalidLine = firstInvalidLine(bytes, encoding);
  return invalidLine === undefined ? { text } : { text, invalidLine };
}

type Encoding = "utf-8" | "utf-16le" | "utf-16be";

function encodingOf(bytes: Uint8Array): Encoding {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  // Without a mark: all files that we read begin with ASCII, which has a zero byte only in UTF-16.
  if (bytes.length >= 2 && first !== 0 && second === 0) return "utf-16le";
  if (bytes.length >= 2 && first === 0 && second !== 0) return "utf-16be";
  return "utf-8";
}

/** Undefined if the text itself has `U+FFFD`, which is valid. */
function firstInvalidLine(bytes: Uint8Array, encoding: Encoding): number | undefined {
  const strict = new TextDecoder(encoding, { fatal: true });
  const isValid = (end: number): boolean => {
    try {
      strict.decode(bytes.subarray(0, end));
      return true;
    } catch {
      return false;
    }
  };
  if (isValid(bytes.length)) return undefined;
  // Find the first line end up to which the bytes are invalid. A line end never divides a character.
  const width = encoding === "utf-8" ? 1 : 2;
  const ends: number[] = [];
  for (let at = 0; at + width <= bytes.length; at += width) {
    const unit =
      width === 1
        ? bytes[at]
        : encoding === "utf-16le"
          ? (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8)
          : ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
    if (unit === 0x0a) ends.push(at + width);
  }
  let low = 0;
  let high = ends.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isValid(ends[middle] ?? bytes.length)) low = middle + 1;
    else high = middle;
  }
  return low + 1;
}
