/**
 * Changes what process lists show about the one-file program. In Bun, a new `process.title` is only
 * visible inside the process, so all users of the machine could still read the command line,
 * including tokens and keys.
 *
 * Source: proc(5), `cmdline`, and `arg_start` and `arg_end` of `stat`.
 */
import { readFileSync } from "node:fs";
import { libc } from "./libc.ts";

/** Index of `arg_start` in `/proc/self/stat`, counted after the name of the program. */
const ARG_START_INDEX = 45;

/**
 * Finds where the system stores the command line.
 *
 * @param stat - the text of `/proc/self/stat`. The name in it may contain any character, also `)`.
 */
export function argvRange(stat: string): { readonly start: bigint; readonly byteCount: number } {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [start = "", end = ""] = fields.slice(ARG_START_INDEX, ARG_START_INDEX + 2);
  return { start: BigInt(start), byteCount: Number(BigInt(end) - BigInt(start)) };
}

/** Replaces the command line by a title. Does nothing if the system or Bun does not allow it. */
export function showTitle(title: string): void {
  try {
    const { start, byteCount } = argvRange(readFileSync("/proc/self/stat", "latin1"));
    const shown = Buffer.alloc(byteCount);
    shown.write(title, 0, byteCount - 1);
    libc().memcpy(start, shown, byteCount);
  } catch {
    // Not Linux, or another C library. The command line stays visible, as the documentation says.
  }
}
