/**
 * Records the conditions of a benchmark run: the commit, date, machine, CPU load and HashiCorp Serf
 * version.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { getPriority } from "node:os";
import type { Program } from "../../interop/src/programs.ts";
import { machine, root, today } from "./update-docs.ts";
import { busyPercent } from "./resource-usage.ts";
import type { Results } from "./results.ts";

export async function currentConditions(reference: Program): Promise<Omit<Results, "values">> {
  return {
    commit: outputOf("git", "rev-parse", "--short=8", "HEAD"),
    date: today(),
    machine: machine(),
    busyPercent: await busyPercent(),
    niceness: getPriority(),
    reference: referenceVersion(reference),
  };
}

/**
 * Returns the version of HashiCorp Serf. The Debian package's version is preferred to the output of
 * `serf version`, because several different releases report themselves as 0.8.2-dev.
 */
function referenceVersion({ executable }: Program): string {
  const query = (...args: string[]): string =>
    spawnSync("dpkg-query", args, { encoding: "utf8" }).stdout ?? "";
  const [owner = ""] = query("--search", realpathSync(executable)).split(":");
  const packaged = owner && query("--show", "--showformat=${source:Upstream-Version}", owner);
  // Strip Debian's suffix for repacked sources, as in 0.9.4~ds1.
  return packaged.replace(/[~+].*/, "") || (outputOf(executable, "version").split("\n")[0] ?? "");
}

function outputOf(executable: string, ...args: readonly string[]): string {
  return execFileSync(executable, args, { cwd: root, encoding: "utf8" }).trim();
}
