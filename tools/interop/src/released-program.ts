/** The program of an earlier release, built from this repository's history. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Program } from "./programs.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

/** The build script. It runs under `flock`, so that concurrent test files build only once. */
const BUILD = `test -e built && exit
  git -C "$1" archive "$2" | tar -x
  node tools/run/prepare.mjs
  touch built`;

/**
 * Builds a commit and returns the checkout's path. The build takes about 30 s and is cached in
 * `~/.cache`. Requires Linux and a clone with full history.
 */
export async function releasedCheckout(commit: string): Promise<string> {
  const folder = join(homedir(), ".cache", "serf-ts", commit);
  if (existsSync(join(folder, "built"))) return folder;
  mkdirSync(folder, { recursive: true });
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(TURBO|npm)_/.test(name)),
  );
  const words = [`${folder}.lock`, "sh", "-ec", BUILD, "build", root, commit];
  await promisify(execFile)("flock", words, { cwd: folder, env });
  return folder;
}

/** The `serf` program of a commit. */
export async function releasedProgram(commit: string): Promise<Program> {
  const script = join(await releasedCheckout(commit), "apps", "cli", "bin", "serf.js");
  return { name: "ours", executable: process.execPath, words: [script] };
}
