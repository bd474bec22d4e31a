/**
 * Keys and tokens on a command line.
 *
 * Every user of a machine can read the command lines of all processes. So a key can be given as a
 * file (`@PATH`) or on standard input (`-`), and a typed key is hidden at once.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { readInputFile } from "./input-file.ts";

const SECRET_FLAG = /^--?(?:encrypt|install|use|remove|rpc-auth|http-read-token)$/;
const SECRET_PAIR = /^(--?(?:encrypt|install|use|remove|rpc-auth|http-read-token)=)(.+)$/s;
/** Longer than any key in base64. */
const SECRET_LIMIT_BYTES = 4096;
const MASK = "***";

/** Replaces typed keys and tokens by stars. `@PATH` and `-` stay readable. */
export function maskSecrets(words: readonly string[]): string[] {
  return words.map((word, index) => {
    const pair = SECRET_PAIR.exec(word);
    if (pair !== null) return isSource(pair[2] ?? "") ? word : `${pair[1]}${MASK}`;
    return SECRET_FLAG.test(words[index - 1] ?? "") && !isSource(word) ? MASK : word;
  });
}

/**
 * Removes typed keys and tokens from process lists, if the system allows it (not on Windows). They
 * are visible for some milliseconds, until this is called.
 */
export function hideSecrets(): void {
  const given = process.argv.slice(2);
  if (maskSecrets(given).every((word, index) => word === given[index])) return;
  const name = readOwn("comm");
  const words = readOwn("cmdline")?.split("\0").slice(0, -1) ?? [
    process.argv0,
    ...process.execArgv,
    ...process.argv.slice(1),
  ];
  process.title = maskSecrets(words).join(" ");
  // Setting the title also changes the short process name, which `pidof` and `killall` use.
  try {
    if (name !== undefined) writeFileSync("/proc/self/comm", name.trim());
  } catch {
    // The file belongs to root if the program has file capabilities. The secrets are hidden anyway.
  }
}

function readOwn(file: "cmdline" | "comm"): string | undefined {
  try {
    return readFileSync(`/proc/self/${file}`, "utf8");
  } catch {
    return undefined;
  }
}

function isSource(value: string): boolean {
  return value === "-" || value.startsWith("@");
}

/**
 * @param value - the value of a flag for a key: the key itself, `@PATH`, or `-` for standard input.
 * @param readFile - reads a file. Default: from the file system.
 * @param what - names the value in the error about an empty file.
 * @returns the key, without the white space around it in a file.
 * @throws if the file cannot be read, is empty, or is neither UTF-8 nor UTF-16.
 */
export async function readSecret(
  value: string,
  readFile: (path: string, limitBytes: number) => Promise<Uint8Array> = readInputFile,
  what = "key",
): Promise<string> {
  if (!isSource(value)) return value;
  const path = value === "-" ? value : value.slice(1);
  const source = path === "-" ? "standard input" : path;
  const bytes = await readFile(path, SECRET_LIMIT_BYTES);
  // Loaded only when needed, since it would slow down the start of every command.
  const { decodeText } = await import("@x/swim/text");
  const { text, invalidLine } = decodeText(bytes);
  if (invalidLine !== undefined) {
    throw new Error(`${source}, line ${invalidLine}, is not UTF-8 text`);
  }
  if (text.trim() === "") throw new Error(`${source} holds no ${what}`);
  return text.trim();
}

/**
 * The words of `serf agent`, with `@PATH` or `-` replaced by the key itself.
 *
 * @throws as `readSecret`.
 */
export async function readEncryptWord(words: readonly string[]): Promise<readonly string[]> {
  const index = words.findLastIndex((word) => /^--?encrypt(?:=|$)/.test(word));
  const [flag = "", ...rest] = (words[index] ?? "").split("=");
  if (index < 0) return words;
  const isPair = rest.length > 0;
  const value = isPair ? rest.join("=") : (words[index + 1] ?? "");
  if (!isSource(value)) return words;
  const tail = words.slice(index + (isPair ? 1 : 2));
  return [...words.slice(0, index), `${flag}=${await readSecret(value)}`, ...tail];
}
