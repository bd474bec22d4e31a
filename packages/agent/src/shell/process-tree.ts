/**
 * Finds what a command has started outside its process group, as `timeout` and `setsid` do. Linux
 * only. Source: proc_pid_stat(5), proc_loadavg(5).
 *
 * A process is found if it is in the command's session, or a descendant of one that is. So only a
 * daemon escapes: it has a session of its own, and its parent has ended.
 */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";

interface ProcessStat {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
}

/**
 * @param pid - of the command.
 * @returns targets for `process.kill`. A whole group is a negative number, which also reaches the
 *   children that it has started since. The command's own group is left out.
 */
export function findDescendants(pid: number, { hasEnded }: { hasEnded: boolean }): number[] {
  const [own] = readProcessStat(process.pid);
  if (own === undefined) return [];
  const candidates = listProcesses(hasEnded ? pid : undefined).flatMap(readProcessStat);
  const found = new Set(
    candidates.filter((each) => each.session === pid || (each.pid === pid && !hasEnded)),
  );
  // The loop also visits what it adds.
  for (const parent of found) {
    for (const each of candidates) if (each.parent === parent.pid) found.add(each);
  }
  const targets = [...found]
    .filter((each) => each.pid !== pid && each.group !== pid)
    .map((each) => (each.session === own.session ? each.pid : -each.group));
  return [...new Set(targets)];
}

/**
 * @param after - list only the processes that were started after this one. Checks ask after every
 *   run, and reading all processes of a busy machine takes many milliseconds.
 */
function listProcesses(after: number | undefined): number[] {
  try {
    // In a container, `/proc` may show the numbers of another namespace.
    if (Number(readlinkSync("/proc/self")) !== process.pid) return [];
    const all = readdirSync("/proc").map(Number).filter(Number.isInteger);
    if (after === undefined) return all;
    // Numbers rise, and start again when they have reached their limit.
    const newest = Number(readFileSync("/proc/loadavg", "utf8").split(" ")[4]);
    return all.filter((pid) => pid > after || (newest < after && pid <= newest));
  } catch {
    // Without `/proc`, or a free descriptor, only the command's group can be ended.
    return [];
  }
}

/** @returns nothing if the process has ended meanwhile. */
function readProcessStat(pid: number): ProcessStat[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    // The name of the program, in parentheses, may contain anything.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const [, parent = 0, group = 0, session = 0] = fields.map(Number);
    return [{ pid, parent, group, session }];
  } catch {
    return [];
  }
}
