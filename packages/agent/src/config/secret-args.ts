/**
 * Protects encryption keys and tokens that are passed as command-line arguments.
 *
 * Any local user can read a process's command line. A key can therefore be read from a file
 * (`@PATH`) or standard input (`-`), and a literal key is masked at startup.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { isSecretSource, readSecret } from "../formats/input-file.ts";

const SECRET_FLAG = /^--?(?:encrypt|install|use|remove|rpc-auth|http-read-token)$/;
const SECRET_PAIR = /^(--?(?:encrypt|install|use|remove|rpc-auth|http-read-token)=)(.+)$/s;
const MASK = "***";

/** Masks literal keys and tokens. `@PATH` and `-` are left unchanged. */
export function maskSecrets(words: readonly string[]): string[] {
  return words.map((word, index) => {
    const pair = SECRET_PAIR.exec(word);
    if (pair !== null) return isSecretSource(pair[2] ?? "") ? word : `${pair[1]}${MASK}`;
    return SECRET_FLAG.test(words[index - 1] ?? "") && !isSecretSource(word) ? MASK : word;
  });
}

/**
 * Masks keys and tokens in the process list, except on Windows. They remain visible for the few
 * milliseconds before this call.
 */
export function hideSecrets(): void {
  const given = process.argv.slice(2);
  if (maskSecrets(given).every((word, index) => word === given[index])) return;
  const name = readProcSelf("comm");
  const words = readProcSelf("cmdline")?.split("\0").slice(0, -1) ?? [
    process.argv0,
    ...process.execArgv,
    ...process.argv.slice(1),
  ];
  process.title = maskSecrets(words).join(" ");
  // Setting the title also changes the short process name, which `pidof` and `killall` use.
  try {
    if (name !== undefined) writeFileSync("/proc/self/comm", name.trim());
  } catch {
    // The write fails if the executable has file capabilities, because `/proc/self/comm` then
    // belongs to root. The secrets have been hidden regardless.
  }
}

function readProcSelf(file: "cmdline" | "comm"): string | undefined {
  try {
    return readFileSync(`/proc/self/${file}`, "utf8");
  } catch {
    return undefined;
  }
}

/**
 * Replaces an `-encrypt` value of `@PATH` or `-` with the key read from that source.
 *
 * @throws the same errors as `readSecret`.
 */
export async function readEncryptWord(words: readonly string[]): Promise<readonly string[]> {
  const index = words.findLastIndex((word) => /^--?encrypt(?:=|$)/.test(word));
  const [flag = "", ...rest] = (words[index] ?? "").split("=");
  if (index < 0) return words;
  const isPair = rest.length > 0;
  const value = isPair ? rest.join("=") : (words[index + 1] ?? "");
  if (!isSecretSource(value)) return words;
  const tail = words.slice(index + (isPair ? 1 : 2));
  return [...words.slice(0, index), `${flag}=${await readSecret(value)}`, ...tail];
}
