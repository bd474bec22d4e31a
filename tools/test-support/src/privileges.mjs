import { spawnSync } from "node:child_process";

export function isPrivilegedRoot() {
  if (process.geteuid?.() !== 0) return false;
  return spawnSync(process.execPath, ["--eval", "process.setuid(999)"]).status === 0;
}
