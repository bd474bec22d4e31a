import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Writes an npm tarball that contains only a manifest. */
export function writeTarball(directory: string, file: string, name: string, version: string): void {
  mkdirSync(join(directory, "package"));
  writeFileSync(join(directory, "package/package.json"), JSON.stringify({ name, version }));
  execFileSync("tar", ["-czf", file, "package"], { cwd: directory });
  rmSync(join(directory, "package"), { recursive: true });
}
