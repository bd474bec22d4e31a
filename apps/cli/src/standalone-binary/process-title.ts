/**
 * Sets the process title of the standalone binary by overwriting `argv` in memory. This hides
 * tokens and keys on the command line from other users of the machine. Assigning to `process.title`
 * is not enough, because in Bun it has no effect outside the process.
 *
 * Source: proc(5), `cmdline`, and `arg_start` and `arg_end` of `stat`.
 */
import { readFileSync } from "node:fs";
import { libc } from "./libc.ts";

/** The index of `arg_start` among the `/proc/self/stat` fields that follow the process name. */
const ARG_START_INDEX = 45;

/**
 * Returns the address range that holds the command line.
 *
 * @param stat - the contents of `/proc/self/stat`. The process name may contain any character,
 *   including `)`.
 */
export function argvRange(stat: string): { readonly start: bigint; readonly byteCount: number } {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [start = "", end = ""] = fields.slice(ARG_START_INDEX, ARG_START_INDEX + 2);
  return { start: BigInt(start), byteCount: Number(BigInt(end) - BigInt(start)) };
}

/** Overwrites the command line with `title`. Does nothing on unsupported platforms. */
export function setProcessTitle(title: string): void {
  try {
    const { start, byteCount } = argvRange(readFileSync("/proc/self/stat", "latin1"));
    const shown = Buffer.alloc(byteCount);
    shown.write(title, 0, byteCount - 1);
    libc().memcpy(start, shown, byteCount);
  } catch {
    // Overwriting the command line works only on Linux with glibc. Elsewhere, secrets in the
    // command line stay visible, which is a documented limitation.
  }
}
