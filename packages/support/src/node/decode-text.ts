/**
 * Decodes UTF-8 and UTF-16 files, with or without a byte-order mark (BOM).
 *
 * This matters on Windows, where PowerShell's `>` writes UTF-16 and editors add a BOM to UTF-8.
 */

/** The decoded contents of a file. */
export interface DecodedText {
  /** The contents, without the byte-order mark. */
  readonly text: string;
  /**
   * The 1-based number of the first line that contains invalid bytes, if any. Such bytes are
   * decoded as `U+FFFD`, and usually mean that the file uses a legacy encoding such as
   * Windows-1252.
   */
  readonly invalidLine?: number;
}

/** Decodes a text file, detecting the encoding from its byte-order mark or first character. */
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
  // There is no byte-order mark. The files that we read start with an ASCII character, which UTF-16
  // encodes as one zero byte and one non-zero byte.
  if (bytes.length >= 2 && first !== 0 && second === 0) return "utf-16le";
  if (bytes.length >= 2 && first === 0 && second !== 0) return "utf-16be";
  return "utf-8";
}

/**
 * Returns the 1-based number of the first line with invalid bytes. Returns `undefined` if all bytes
 * are valid, which happens when the file contains a correctly encoded `U+FFFD`.
 */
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
  // Binary-search the line boundaries for the shortest invalid prefix. Cutting at a newline is safe
  // because it never splits a character.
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
