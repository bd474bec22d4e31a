/**
 * Finds a command's descendants that have left its process group, as happens with `timeout` and
 * `setsid`. Linux only. Source: proc_pid_stat(5), proc_loadavg(5).
 *
 * The search covers every process in the command's session, and all their descendants. Only a
 * daemon escapes, because it has its own session and its parent has exited.
 */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";

interface ProcessStat {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
}

/**
 * Finds the processes that a command has started outside its own process group.
 *
 * @param pid - the PID of the command.
 * @returns targets for `process.kill`. A negative number targets a whole process group, including
 *   any children that start after the search.
 */
export function findDescendants(pid: number, { hasEnded }: { hasEnded: boolean }): number[] {
  const [own] = readProcessStat(process.pid);
  if (own === undefined) return [];
  const candidates = listProcesses(hasEnded ? pid : undefined).flatMap(readProcessStat);
  const found = new Set(
    candidates.filter((each) => each.session === pid || (each.pid === pid && !hasEnded)),
  );
  // Iterating a `Set` also visits the entries added during the loop, so this finds all descendants.
  for (const parent of found) {
    for (const each of candidates) if (each.parent === parent.pid) found.add(each);
  }
  const targets = [...found]
    .filter((each) => each.pid !== pid && each.group !== pid)
    .map((each) => (each.session === own.session ? each.pid : -each.group));
  return [...new Set(targets)];
}

/**
 * Whether `/proc` is mounted and belongs to our PID namespace. In a container it may belong to
 * another namespace, whose PIDs refer to different processes.
 */
export function hasOwnProc(): boolean {
  try {
    return Number(readlinkSync("/proc/self")) === process.pid;
  } catch {
    return false;
  }
}

/**
 * Lists the PIDs in `/proc`.
 *
 * @param after - a PID. If given, only processes that started after that process are listed. This
 *   saves time: descendants are searched for after every script check, and reading the status of
 *   all processes can take many milliseconds.
 */
function listProcesses(after: number | undefined): number[] {
  if (!hasOwnProc()) return [];
  try {
    const all = readdirSync("/proc").map(Number).filter(Number.isInteger);
    if (after === undefined) return all;
    // A process that started later normally has a PID above `after`. However, PIDs wrap around,
    // which has happened if the most recently assigned PID (`newest`) is below `after`. In that
    // case, also include the PIDs up to `newest`.
    const newest = Number(readFileSync("/proc/loadavg", "utf8").split(" ")[4]);
    return all.filter((pid) => pid > after || (newest < after && pid <= newest));
  } catch {
    // No file descriptor is free. Report no processes, so that the caller kills only the
    // command's process group.
    return [];
  }
}

/**
 * Reads a process's parent, group and session from `/proc`. Returns an array with one entry, or an
 * empty array if the process has already exited.
 */
function readProcessStat(pid: number): ProcessStat[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    // Skip past the last parenthesis, because the process name may contain any character.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const [, parent = 0, group = 0, session = 0] = fields.map(Number);
    return [{ pid, parent, group, session }];
  } catch {
    return [];
  }
}
