/**
 * The words of a command line exactly as typed, even if they are not valid UTF-8.
 *
 * Node replaces every invalid byte by U+FFFD. On Linux the original words can still be read.
 */
import { readFileSync } from "node:fs";
import { decodeName } from "@x/swim/wire/internal";

/**
 * @param words - the end of the command line, as Node gives it.
 * @param readCommandLine - returns all words, each followed by a byte 0. Default: of this process.
 * @returns the same words, with invalid UTF-8 bytes as lone surrogates (as `decodeName`). On systems
 *   that do not show the original words, it returns what Node gave.
 */
export function exactWords(
  words: readonly string[],
  readCommandLine: () => Uint8Array = () => readFileSync("/proc/self/cmdline"),
): readonly string[] {
  if (!words.some((word) => word.includes("\ufffd"))) return words;
  let commandLine: Uint8Array;
  try {
    commandLine = readCommandLine();
  } catch {
    return words;
  }
  const originals = decodeName(commandLine).split("\0").slice(0, -1).slice(-words.length);
  const isSame =
    originals.length === words.length &&
    originals.every((original, index) => decodesTo(original, words[index] ?? ""));
  return isSame ? originals : words;
}

/** One U+FFFD may replace several bytes, so only the parts between them can be compared. */
function decodesTo(original: string, word: string): boolean {
  const marks = /[\ufffd\u{dc80}-\u{dcff}]+/gu;
  return original.replaceAll(marks, "\ufffd") === word.replaceAll(marks, "\ufffd");
}
