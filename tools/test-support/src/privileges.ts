import { spawnSync } from "node:child_process";

/** Whether this process is root and can act as another user, which a container may not allow. */
export function isPrivilegedRoot(): boolean {
  if (process.geteuid?.() !== 0) return false;
  return spawnSync(process.execPath, ["--eval", "process.setuid(999)"]).status === 0;
}
