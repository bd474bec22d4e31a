/** Locates the external programs that tests run. */
import { spawnSync } from "node:child_process";
import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import { isFullSuite } from "./workload.ts";

/**
 * Warns that tests are skipped because this machine lacks a requirement.
 *
 * @throws {Error} in the full suite, which must run every test.
 */
export function reportMissing(requirement: string): void {
  if (isFullSuite()) throw new Error(`The full test suite needs ${requirement}`);
  console.warn(`SKIPPED: some tests need ${requirement}`);
}

/** Locates a program on `PATH`, and calls {@link reportMissing} if there is none. */
export function programOnPath(name: string, debianPackage = name): string | undefined {
  const [executable] = allOnPath(name);
  if (executable === undefined) reportMissing(`${name} (Debian's package ${debianPackage})`);
  return executable;
}

/**
 * Locates HashiCorp Serf through `SERF_REFERENCE`, or else on `PATH`, where it skips this project's
 * own `serf`. Calls {@link reportMissing} if there is none.
 *
 * @throws {Error} if `SERF_REFERENCE` does not point to HashiCorp Serf.
 */
export function hashicorpSerf(): string | undefined {
  const named = process.env["SERF_REFERENCE"];
  if (named) {
    if (isHashicorpSerf(named)) return named;
    const why = isExecutable(named) ? "is not HashiCorp Serf" : "cannot be run";
    throw new Error(`SERF_REFERENCE names ${named}, which ${why}`);
  }
  const executable = allOnPath("serf").find(isHashicorpSerf);
  if (executable === undefined) reportMissing("HashiCorp Serf (Debian's package serf)");
  return executable;
}

/** Our `version` output matches HashiCorp Serf's, but only our releases have `completion`. */
function isHashicorpSerf(executable: string): boolean {
  const run = (...args: string[]) => spawnSync(executable, args, { encoding: "utf8" });
  const { error, stdout } = run("version");
  return !error && stdout.includes("Agent Protocol: 5") && run("completion", "bash").status !== 0;
}

function allOnPath(name: string): string[] {
  const directories = (process.env["PATH"] ?? "").split(delimiter);
  return directories.map((directory) => join(directory, name)).filter(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
