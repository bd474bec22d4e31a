/**
 * `npm run bench:cluster`: measures our installed program and HashiCorp's in turns. It saves the
 * values in `docs/bench/cluster.json` after each measurement, and writes the pages at the end.
 *
 *     npm run bench:cluster -- restart leave   # measures these again, and keeps the other values
 *     npm run bench:cluster -- --report        # only writes the pages, from the saved values
 *     npm run bench:cluster -- --short         # a quick trial that prints its tables and saves nothing
 */
import { execFileSync, spawnSync } from "node:child_process";
import { realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { type Program, referenceProgram } from "../../interop/src/programs.ts";
import type { Programs } from "./alternate.ts";
import { installedProgram, oneFileProgram, useNodeDefaults } from "./installed.ts";
import { measureIsolated } from "./isolated.ts";
import type { Measurement } from "./measure/measurement.ts";
import { measurements, secondsOf } from "./measurements.ts";
import { machine, root, today, writeBlocks } from "./pages.ts";
import { busyPercent } from "./process-figures.ts";
import { newsPlot, pagesOf } from "./report.ts";
import { readResults, type Results, writeResults } from "./results.ts";

const RESULTS_FILE = join(root, "docs/bench/cluster.json");
/** The files that the measured program is made of. */
const SOURCES = [":(glob)packages/*/src/**", ":(glob)apps/*/src/**"];
/** A measurement is ended when it has taken twice its estimate and this much more. */
const RESERVE_S = 180;

const { positionals: names, values: options } = parseArgs({
  allowPositionals: true,
  options: { report: { type: "boolean" }, short: { type: "boolean" } },
});
const isShort = options.short === true;

// Runs the handlers of "exit", which end the agents.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));

const results = options.report === true ? readResults(RESULTS_FILE) : await measureAll();
if (isShort) {
  console.log(Object.values(pagesOf(results)["docs/bench/cluster.md"] ?? {}).join("\n\n"));
} else {
  writeFileSync(join(root, "docs/bench/news.svg"), newsPlot(results));
  for (const [path, blocks] of Object.entries(pagesOf(results))) await writeBlocks(path, blocks);
  console.log(`Wrote ${Object.keys(pagesOf(results)).join(", ")}.`);
}

/** Goes on after a measurement has failed, and sets the exit code. */
async function measureAll(): Promise<Results> {
  const chosen = chosenMeasurements();
  const reference = referenceProgram();
  if (reference === undefined) fail("Install HashiCorp's serf, or name it in SERF_REFERENCE.");
  let all = names.length > 0 && !isShort ? earlierResults() : await newResults(reference);
  const minutes = Math.ceil(chosen.reduce((sum, each) => sum + secondsOf(each), 0) / 60);
  if (!isShort) console.log(`After the build, this takes about ${minutes} minutes.`);
  const programs = programsFor(chosen, reference);
  const failed: string[] = [];
  for (const measurement of chosen) {
    const { name } = measurement;
    const estimateS = Math.round(secondsOf(measurement));
    const startMs = performance.now();
    try {
      const limitMs = 1_000 * (2 * estimateS + RESERVE_S);
      const values = await measureIsolated({ name, programs, isShort }, limitMs);
      all = { ...all, values: { ...all.values, ...values } };
      if (!isShort) writeResults(RESULTS_FILE, all);
      const tookS = Math.round((performance.now() - startMs) / 1_000);
      console.log(`${name}: ${tookS} s${isShort ? "" : ` (estimate: ${estimateS} s)`}`);
    } catch (error) {
      console.error(`${name} failed: ${String(error)}`);
      failed.push(name);
    }
  }
  if (failed.length > 0) warn(`To try again: npm run bench:cluster -- ${failed.join(" ")}`);
  return all;
}

function chosenMeasurements(): readonly Measurement[] {
  const known = measurements.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) fail(`No measurement ${unknown}; there are: ${known.join(" ")}`);
  return measurements.filter(({ name }) => names.length === 0 || names.includes(name));
}

async function newResults(reference: Program): Promise<Results> {
  const commit = outputOf("git", "rev-parse", "--short=8", "HEAD");
  if (!isShort && !isProgramOf(commit))
    fail("Commit your changes first: the page names the commit.");
  return {
    commit,
    date: today(),
    machine: machine(),
    busyPercent: await busyPercent(),
    reference: referenceVersion(reference),
    values: {},
  };
}

/** The version of its Debian package, if it has one: several releases call themselves 0.8.2-dev. */
function referenceVersion({ executable }: Program): string {
  const query = (...words: string[]): string =>
    spawnSync("dpkg-query", words, { encoding: "utf8" }).stdout ?? "";
  const [owner = ""] = query("--search", realpathSync(executable)).split(":");
  const packaged = owner && query("--show", "--showformat=${source:Upstream-Version}", owner);
  // Debian marks sources that it has repacked, as in 0.9.4~ds1.
  return packaged.replace(/[~+].*/, "") || (outputOf(executable, "version").split("\n")[0] ?? "");
}

/** New values may only join those of the same program and machine. */
function earlierResults(): Results {
  const earlier = readResults(RESULTS_FILE);
  if (earlier.machine !== machine() || !isProgramOf(earlier.commit)) {
    fail(
      `The saved values are those of commit ${earlier.commit} on ${earlier.machine}. ` +
        "The program or the machine is different now, so measure everything again.",
    );
  }
  return earlier;
}

function isProgramOf(commit: string): boolean {
  return (
    spawnSync("git", ["diff", "--quiet", commit, "--", ...SOURCES], { cwd: root }).status === 0
  );
}

function programsFor(chosen: readonly Measurement[], reference: Program): Programs {
  const bareNode = fileURLToPath(new URL("bare-node.cjs", import.meta.url));
  const node = { name: "ours", executable: process.execPath, words: [bareNode] } as const;
  let programs: Programs = { ours: installedProgram(), reference, node };
  if (chosen.some(({ subjects }) => subjects?.includes("one-file"))) {
    try {
      programs = { ...programs, "one-file": oneFileProgram() };
    } catch (error) {
      warn(`The program as one file is left out: ${String(error)}`);
    }
  }
  useNodeDefaults();
  return programs;
}

function outputOf(executable: string, ...words: readonly string[]): string {
  return execFileSync(executable, words, { cwd: root, encoding: "utf8" }).trim();
}

function warn(message: string): void {
  console.error(message);
  process.exitCode = 1;
}

function fail(message: string): never {
  warn(message);
  process.exit();
}
