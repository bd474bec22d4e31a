/**
 * Protects encryption keys and tokens that are passed as command-line arguments.
 *
 * Any local user can read a process's command line. To keep a key off the command line, the
 * operator can pass `@PATH` to read it from a file, or `-` to read it from standard input. A key
 * that is passed directly is masked at startup.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { isSecretSource, readSecret } from "../formats/input-file.ts";

const SECRET_FLAG = /^--?(?:encrypt|install|use|remove|rpc-auth|http-read-token)$/;
const SECRET_PAIR = /^(--?(?:encrypt|install|use|remove|rpc-auth|http-read-token)=)(.+)$/s;
const MASK = "***";

/** Masks literal keys and tokens. `@PATH` and `-` are left unchanged. */
export function maskSecrets(args: readonly string[]): string[] {
  return args.map((arg, index) => {
    const pair = SECRET_PAIR.exec(arg);
    if (pair !== null) return isSecretSource(pair[2] ?? "") ? arg : `${pair[1]}${MASK}`;
    return SECRET_FLAG.test(args[index - 1] ?? "") && !isSecretSource(arg) ? MASK : arg;
  });
}

/**
 * Masks the keys and tokens in this process's command line, as shown by `ps`. They are still
 * visible for the few milliseconds between the start of the process and this call. Masking has no
 * effect on Windows.
 */
export function hideSecrets(): void {
  const given = process.argv.slice(2);
  if (maskSecrets(given).every((arg, index) => arg === given[index])) return;
  const name = readProcSelf("comm");
  const args = readProcSelf("cmdline")?.split("\0").slice(0, -1) ?? [
    process.argv0,
    ...process.execArgv,
    ...process.argv.slice(1),
  ];
  process.title = maskSecrets(args).join(" ");
  // Setting the title also overwrites the short process name. Restore that name, so that `pidof`
  // and `killall` still find the process.
  try {
    if (name !== undefined) writeFileSync("/proc/self/comm", name.trim());
  } catch {
    // If the executable has Linux file capabilities, `/proc/self/comm` belongs to root and the
    // write fails. Ignore the error, because the secrets are already hidden.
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
 * Returns the arguments with the encryption key inlined: the value of `-encrypt=@PATH` is replaced
 * with the key from that file, and the value of `-encrypt=-` with the key from standard input.
 *
 * @param readFile - reads a file. Default: `readInputFile`.
 * @throws if the key cannot be read, is empty, or is neither UTF-8 nor UTF-16.
 */
export async function readEncryptArg(
  args: readonly string[],
  readFile?: (path: string, limitBytes: number) => Promise<Uint8Array>,
): Promise<readonly string[]> {
  const index = args.findLastIndex((arg) => /^--?encrypt(?:=|$)/.test(arg));
  const [flag = "", ...rest] = (args[index] ?? "").split("=");
  if (index < 0) return args;
  const isPair = rest.length > 0;
  const value = isPair ? rest.join("=") : (args[index + 1] ?? "");
  if (!isSecretSource(value)) return args;
  const tail = args.slice(index + (isPair ? 1 : 2));
  return [...args.slice(0, index), `${flag}=${await readSecret(value, readFile)}`, ...tail];
}
