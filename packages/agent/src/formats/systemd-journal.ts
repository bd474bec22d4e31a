/**
 * Log priorities for the systemd journal, which reads a `<N>` prefix from each line and removes it.
 *
 * Source: systemd.exec(5), `$JOURNAL_STREAM` and `SyslogLevelPrefix=`; sd-daemon(3).
 */

const PRIORITIES = { TRACE: 7, DEBUG: 7, INFO: 6, WARN: 4, ERR: 3 } as const;

/** Prepares whole lines of the given log level for an output stream. */
export type WithPriority = (
  stream: "stdout" | "stderr",
  level: keyof typeof PRIORITIES,
  text: string,
) => string;

/** Prefixes each line with its priority if the stream is connected to the journal. */
export function journalPriorities(): WithPriority {
  const connected = { stdout: isJournal(1), stderr: isJournal(2) };
  return (stream, level, text) =>
    connected[stream] ? text.replaceAll(/[^\n]+/g, `<${PRIORITIES[level]}>$&`) : text;
}

/**
 * Child processes inherit the variable even if their output is redirected, so compare the inode.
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
    // The stream is closed.
    return false;
  }
}
