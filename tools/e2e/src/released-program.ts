/** Builds earlier releases of our CLI from this repository's git history. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { downloadEnv } from "@x/test-support";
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
  const directory = join(homedir(), ".cache", "serf-ts", commit);
  if (existsSync(join(directory, "built"))) return directory;
  mkdirSync(directory, { recursive: true });
  const env = Object.fromEntries(
    Object.entries(downloadEnv()).filter(([name]) => !/^(TURBO|npm)_/.test(name)),
  );
  const args = [`${directory}.lock`, "sh", "-ec", BUILD, "build", root, commit];
  await promisify(execFile)("flock", args, { cwd: directory, env });
  return directory;
}

/** Returns our `serf` CLI as it was at the given commit, building it if necessary. */
export async function releasedProgram(commit: string): Promise<Program> {
  const script = join(await releasedCheckout(commit), "apps", "cli", "bin", "serf.js");
  return { name: "ours", executable: process.execPath, words: [script] };
}
