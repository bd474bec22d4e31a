/** Locates the external programs that tests run. */
import { spawnSync } from "node:child_process";
import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import { isFullSuite } from "./workload.mjs";

export function reportMissing(requirement) {
  if (isFullSuite()) throw new Error(`The full test suite needs ${requirement}`);
  console.warn(`SKIPPED: some tests need ${requirement}`);
}

export function programOnPath(name, debianPackage = name) {
  const [executable] = allOnPath(name);
  if (executable === undefined) reportMissing(`${name} (Debian's package ${debianPackage})`);
  return executable;
}

export function hashicorpSerf() {
  const named = process.env.SERF_REFERENCE;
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
function isHashicorpSerf(executable) {
  const run = (...args) => spawnSync(executable, args, { encoding: "utf8" });
  const isSerf = run("version").stdout?.includes("Agent Protocol: 5") === true;
  return isSerf && run("completion", "bash").status !== 0;
}

function allOnPath(name) {
  const directories = (process.env.PATH ?? "").split(delimiter);
  return directories.map((directory) => join(directory, name)).filter(isExecutable);
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
