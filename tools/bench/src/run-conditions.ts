/**
 * Records the conditions of a benchmark run: the commit, date, machine, CPU load and HashiCorp Serf
 * version.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { condaProgram } from "@x/test-support/conda-programs";
import type { Program } from "@x/test-support/programs";
import { machine, root, today } from "./update-docs.ts";
import { busyPercent } from "./resource-usage.ts";
import type { Results } from "./results.ts";

/** The highest CPU usage of other processes at which a machine counts as idle. */
export const BUSY_PERCENT_LIMIT = 5;
/** How often the CPU usage is sampled, so that a brief spike does not end a long run. */
const SAMPLE_LIMIT = 5;

/**
 * Returns the machine's CPU usage in percent. Call it before measuring results for the docs.
 *
 * @throws {Error} if the machine is busy.
 */
export async function requireIdleMachine(sample = busyPercent): Promise<number> {
  for (let count = 1; ; count += 1) {
    const percent = await sample();
    if (percent <= BUSY_PERCENT_LIMIT) return percent;
    if (count === SAMPLE_LIMIT) {
      throw new Error(`other processes use ${percent} % of the CPU: publish from an idle machine`);
    }
  }
}

export function consulVersion(): string {
  return /\d\S*/.exec(outputOf(condaProgram("consul") ?? "consul", "version"))?.[0] ?? "unknown";
}

/** @param measureLoad - returns the CPU usage. By default, it throws if the machine is busy. */
export async function currentConditions(
  reference: Program,
  measureLoad: () => Promise<number> = requireIdleMachine,
): Promise<Omit<Results, "values">> {
  return {
    commit: outputOf("git", "rev-parse", "--short=8", "HEAD"),
    date: today(),
    machine: machine(),
    busyPercent: await measureLoad(),
    reference: referenceVersion(reference),
  };
}

/**
 * Returns the version of HashiCorp Serf, from `SERF_REFERENCE_VERSION` or its Debian package.
 * `serf version` is of no use, because several different releases report themselves as 0.8.2-dev.
 */
function referenceVersion({ executable }: Program): string {
  const query = (...args: string[]): string =>
    spawnSync("dpkg-query", args, { encoding: "utf8" }).stdout ?? "";
  const [owner = ""] = query("--search", realpathSync(executable)).split(":");
  const packaged = owner && query("--show", "--showformat=${source:Upstream-Version}", owner);
  // Strip Debian's suffix for repacked sources, as in 0.9.4~ds1.
  const version = process.env["SERF_REFERENCE_VERSION"] || packaged.replace(/[~+].*/, "");
  if (!version) throw new Error(`Set SERF_REFERENCE_VERSION to the version of ${executable}.`);
  return version;
}

function outputOf(executable: string, ...args: readonly string[]): string {
  return execFileSync(executable, args, { cwd: root, encoding: "utf8" }).trim();
}
