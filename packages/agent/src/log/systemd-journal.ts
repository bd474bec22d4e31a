/**
 * Log priorities for the systemd journal, which reads a `<N>` prefix from each line and removes it.
 *
 * Source: systemd.exec(5), `$JOURNAL_STREAM` and `SyslogLevelPrefix=`; sd-daemon(3).
 */
import { truncateLine } from "./truncate-line.ts";

/** The journal splits a line at 48 KiB (`LineMax=`), and reads a priority from each part. */
const LINE_BYTES_LIMIT = 48_000;
const PRIORITIES = { TRACE: 7, DEBUG: 7, INFO: 6, WARN: 4, ERR: 3 } as const;

/**
 * Adds the journal's `<N>` priority prefix to each line of `text`, if `stream` is connected to the
 * journal. `text` must consist of whole lines. Lines that the journal would split are truncated.
 */
export type WithPriority = (
  stream: "stdout" | "stderr",
  level: keyof typeof PRIORITIES,
  text: string,
) => string;

/**
 * Returns a function that prefixes each line with its priority if the stream is connected to the
 * journal.
 */
export function journalPriorities(): WithPriority {
  const connected = { stdout: isJournal(1), stderr: isJournal(2) };
  return (stream, level, text) =>
    connected[stream]
      ? text.replaceAll(
          /[^\n]+/g,
          (line) => `<${PRIORITIES[level]}>${truncateLine(line, LINE_BYTES_LIMIT)}`,
        )
      : text;
}

/**
 * Whether a file descriptor is connected to the journal. It is not enough that `JOURNAL_STREAM` is
 * set, because a child process inherits the variable even if its output is redirected. The device
 * and inode in the variable must also match the descriptor.
 */
function isJournal(descriptor: number): boolean {
  const journal = process.env["JOURNAL_STREAM"];
  if (journal === undefined) return false;
  try {
    const { dev, ino } = process
      .getBuiltinModule("node:fs")
      .fstatSync(descriptor, { bigint: true });
    return journal === `${dev}:${ino}`;
  } catch {
    // `fstatSync` throws if the descriptor is closed.
    return false;
  }
}
