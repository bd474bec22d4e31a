/**
 * `npm run bench cluster`: compares our installed CLI with HashiCorp Serf in interleaved runs. It
 * saves `docs/internals/benchmarks/cluster.json` after each measurement, and updates the docs at
 * the end.
 *
 *     npm run bench cluster -- join restart    # reruns these measurements, keeps other results
 *     npm run bench cluster -- --report        # only regenerates the docs from saved results
 *     npm run bench cluster -- --short         # quick trial run: prints tables, saves nothing
 *
 * `resources`, `detection`, `handlers` and `leaves` do the same for resource usage, failure
 * detection, handler latency and graceful leaves, and each saves a file of its own.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type Program, referenceProgram } from "@x/test-support/programs";
import type { Programs } from "./run-interleaved.ts";
import { currentConditions, requireIdleMachine } from "./run-conditions.ts";
import { writeCodeCache } from "./code-cache.ts";
import {
  installedProgram,
  standaloneProgram,
  temporaryFolder,
  useNodeDefaults,
} from "./install-package.ts";
import { measureIsolated } from "./run-in-namespace.ts";
import { type Measurement, subjectsOf } from "./measure/measurement.ts";
import { secondsOf, suites } from "./measurements.ts";
import type { FigureName } from "./metric-definitions.ts";
import { busyPercent } from "./resource-usage.ts";
import { machine, root } from "./update-docs.ts";
import { pagesOf, writePages } from "./report.ts";
import { readAllResults, readResults, type Results, type Values, writeResults } from "./results.ts";

/**
 * Git pathspecs for our agent's source code. Results are valid for a commit only if these files are
 * unchanged since that commit.
 */
const SOURCES = [":(glob)packages/*/src/**", ":(glob)apps/*/src/**"];
/** A measurement times out after twice its estimated duration plus this margin. */
const TIMEOUT_MARGIN_S = 180;

const { positionals: names, values: options } = parseArgs({
  allowPositionals: true,
  options: {
    suite: { type: "string", default: "cluster" },
    report: { type: "boolean" },
    short: { type: "boolean" },
  },
});
const isShort = options.short === true;
if (!Object.hasOwn(suites, options.suite)) fail(`Unknown suite '${options.suite}'.`);
const suite = options.suite as keyof typeof suites;

// Exit explicitly on a signal, so that the "exit" handlers kill the agents.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));

const results = options.report === true ? readResults(suite) : await measureAll();
if (isShort) {
  const pages = pagesOf({ ...readAllResults(), [suite]: results });
  console.log(Object.values(pages["docs/internals/benchmarks/cluster.md"] ?? {}).join("\n\n"));
} else await writePages();

/** Runs the selected measurements. A failure sets the exit code but does not stop the suite. */
async function measureAll(): Promise<Results> {
  const chosen = chosenMeasurements();
  const reference = referenceProgram();
  if (reference === undefined) fail("Install HashiCorp's serf, or name it in SERF_REFERENCE.");
  let all = names.length > 0 && !isShort ? earlierResults() : await newResults(reference);
  const minutes = Math.ceil(chosen.reduce((sum, each) => sum + secondsOf(each), 0) / 60);
  if (!isShort) console.log(`After the build, this takes about ${minutes} minutes.`);
  const programs = await programsFor(chosen, reference);
  const failed: string[] = [];
  for (const measurement of chosen) {
    const { name } = measurement;
    const estimateS = Math.round(secondsOf(measurement));
    const startMs = performance.now();
    try {
      const limitMs = 1_000 * (2 * estimateS + TIMEOUT_MARGIN_S);
      if (!isShort) await requireIdleMachine();
      const values = await measureSubjects(measurement, programs, limitMs);
      if (!isShort) await requireIdleMachine();
      all = { ...all, values: { ...all.values, ...values } };
      if (!isShort) writeResults(suite, all);
      const tookS = Math.round((performance.now() - startMs) / 1_000);
      console.log(`${name}: ${tookS} s${isShort ? "" : ` (estimate: ${estimateS} s)`}`);
    } catch (error) {
      console.error(`${name} failed: ${String(error)}`);
      failed.push(name);
    }
  }
  if (failed.length > 0) warn(`To try again: npm run bench ${suite} -- ${failed.join(" ")}`);
  return all;
}

async function measureSubjects(
  measurement: Measurement,
  programs: Programs,
  limitMs: number,
): Promise<Values> {
  const { isConcurrent, name } = measurement;
  const groups = isConcurrent
    ? subjectsOf(measurement)
        .filter((subject) => subject in programs)
        .map((subject) => ({ [subject]: programs[subject] }))
    : [programs];
  const jobs = groups.map((group) => measureIsolated({ name, programs: group, isShort }, limitMs));
  const values: Values = {};
  for (const job of await Promise.allSettled(jobs)) {
    if (job.status === "rejected") throw job.reason;
    for (const [figure, samples] of Object.entries(job.value)) {
      Object.assign((values[figure as FigureName] ??= {}), samples);
    }
  }
  return values;
}

function chosenMeasurements(): readonly Measurement[] {
  const all = suites[suite];
  const known = all.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) fail(`No measurement ${unknown}; there are: ${known.join(" ")}`);
  return all.filter(({ name }) => names.length === 0 || names.includes(name));
}

async function newResults(reference: Program): Promise<Results> {
  if (isShort) return { ...(await currentConditions(reference, busyPercent)), values: {} };
  if (!isSourceUnchangedSince("HEAD"))
    fail("Commit your changes first: the results record the commit.");
  return { ...(await currentConditions(reference)), values: {} };
}

/** Loads the saved results for a partial rerun. Exits if the sources or machine have changed. */
function earlierResults(): Results {
  const earlier = readResults(suite);
  if (earlier.machine !== machine() || !isSourceUnchangedSince(earlier.commit)) {
    fail(
      `The saved values are those of commit ${earlier.commit} on ${earlier.machine}. ` +
        "The program or the machine is different now, so measure everything again.",
    );
  }
  return earlier;
}

function isSourceUnchangedSince(commit: string): boolean {
  return (
    spawnSync("git", ["diff", "--quiet", commit, "--", ...SOURCES], { cwd: root }).status === 0
  );
}

async function programsFor(chosen: readonly Measurement[], reference: Program): Promise<Programs> {
  const bareNode = join(import.meta.dirname, "bare-node.cjs");
  const node = { name: "ours", executable: process.execPath, words: [bareNode] } as const;
  const ours = installedProgram();
  let programs: Programs = { ours, tuned: ours, reference, node };
  if (chosen.some((each) => subjectsOf(each).includes("one-file"))) {
    try {
      programs = { ...programs, "one-file": standaloneProgram() };
    } catch (error) {
      warn(`The standalone binary is left out: ${String(error)}`);
    }
  }
  useNodeDefaults();
  const cache = temporaryFolder();
  await writeCodeCache(ours, cache);
  process.env["XDG_CACHE_HOME"] = cache;
  return programs;
}

function warn(message: string): void {
  console.error(message);
  process.exitCode = 1;
}

function fail(message: string): never {
  warn(message);
  process.exit();
}
