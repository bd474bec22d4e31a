/**
 * Recovers command-line arguments that are not valid UTF-8.
 *
 * Node replaces invalid bytes with U+FFFD, but Linux exposes the original bytes in `/proc`.
 */
import { readFileSync } from "node:fs";
import { decodeName } from "@x/swim/wire/internal";

/**
 * @param words - the end of the command line, as Node gives it.
 * @param readCommandLine - returns the NUL-terminated arguments. Defaults to reading `/proc`.
 * @returns the arguments with invalid bytes as lone surrogates (see `decodeName`), or `words`
 * unchanged if the original bytes are unavailable.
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
