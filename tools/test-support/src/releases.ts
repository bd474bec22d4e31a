import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

const root = join(import.meta.dirname, "../../../");

/** The build script. It runs under `flock`, so that concurrent test files build only once. */
const BUILD = `test -e built && exit
  git -C "$1" archive "$2" | tar -x
  node tools/run/prepare.mjs
  touch built`;

/** Maps the version of each release in `tools/releases/records` to its commit, oldest first. */
export function recordedCommits(): Map<string, string> {
  const files = readdirSync(join(root, "tools", "releases", "records")).toSorted();
  const matches = files
    .map((file) => /^\d+-(.+)-(\w+)\.tsv$/.exec(file))
    .filter((match) => match !== null);
  return new Map(matches.map(([, version = "", commit = ""]) => [version, commit]));
}

/** Selects the releases that tests build and run: the oldest that is recorded, and the latest. */
export function releasesToTest(): string[] {
  const releases = [...recordedCommits().keys()];
  return releases.filter((_, index) => index === 0 || index === releases.length - 1);
}

const CURRENT = "this checkout";

/**
 * Names this checkout and the releases to test. The examples of each must run with the current
 * packages, so that an example cannot be edited to hide a breaking change.
 */
export function documentedVersions(): string[] {
  return [CURRENT, ...releasesToTest()];
}

/** Returns the path of the checkout of one of the {@link documentedVersions}. */
export async function checkoutOf(version: string): Promise<string> {
  return version === CURRENT ? root : releasedCheckout(version);
}

/**
 * Builds a recorded version, or any commit, and returns the checkout's path. The build takes about
 * 30 s and is cached by commit in `~/.cache`. Requires Linux and a clone with full history.
 */
export async function releasedCheckout(release: string): Promise<string> {
  const commit = recordedCommits().get(release) ?? release;
  if (/^\d+\.\d+\.\d+/.test(commit)) throw new Error(`${release} is not a recorded release`);
  const directory = join(homedir(), ".cache", "serf-ts", commit);
  if (existsSync(join(directory, "built"))) return directory;
  mkdirSync(directory, { recursive: true });
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(TURBO|npm)_/.test(name)),
  );
  const args = [`${directory}.lock`, "sh", "-ec", BUILD, "build", root, commit];
  await promisify(execFile)("flock", args, { cwd: directory, env });
  return directory;
}
