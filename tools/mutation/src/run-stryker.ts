/**
 * Runs Stryker over the decision files of one package, in a copy of the checkout.
 *
 * It keeps what it found in `.cache/mutation`: the next run tries only mutants whose code or tests
 * changed, and a run of a few files leaves the results of the others as they were.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execPath } from "node:process";
import { fileURLToPath } from "node:url";
import type { StrykerReport } from "./mutants.ts";

export interface StrykerRun {
  /** The root of the checkout. */
  readonly root: string;
  readonly packageName: string;
  /** Paths from the package's `src`. */
  readonly files: readonly string[];
  /** Only the tests run whose paths from the package's `test` begin with one of these. */
  readonly tests: readonly string[];
  /** How many workers; each takes one core. */
  readonly concurrency: number;
  /** Whether to forget what earlier runs found. */
  readonly isFresh: boolean;
}

const tsx = import.meta.resolve("tsx");
const standIns = new URL("../register-shims.mjs", import.meta.url).href;

function pathFrom(relative: string): string {
  return fileURLToPath(new URL(relative, import.meta.url));
}

/**
 * Milliseconds a mutant's tests may take beyond {@link TIMEOUT_FACTOR} times what they need. On a
 * busy machine they take seconds more, and a mutant that ends by the clock counts as found.
 */
const TIMEOUT_MS = 10_000;
const TIMEOUT_FACTOR = 2;

/**
 * Runs it and reads its report.
 *
 * @throws {Error} if Stryker fails, most often because a test fails without any mutant.
 */
export function runStryker(run: StrykerRun): StrykerReport {
  const { packageName, root } = run;
  const folder = join(root, ".cache", "mutation");
  mkdirSync(folder, { recursive: true });
  const incremental = join(folder, `${packageName}.incremental.json`);
  if (run.isFresh) rmSync(incremental, { force: true });
  else forgetDoubtful(incremental, run);
  const reportFile = join(folder, `${packageName}.report.json`);
  rmSync(reportFile, { force: true });
  const settings = join(folder, `${packageName}.stryker.json`);
  writeFileSync(settings, JSON.stringify(optionsOf(run, incremental, reportFile), undefined, 2));

  const stryker = join(root, "node_modules", "@stryker-mutator", "core", "bin", "stryker.js");
  const result = spawnSync(execPath, [stryker, "run", settings], {
    cwd: root,
    stdio: "inherit",
    env: {
      ...process.env,
      // Each of its processes reads plugins and sources as they are written.
      NODE_OPTIONS: `--import ${tsx}`,
      MUTATION_FOLDER: join("packages", packageName, "test"),
      MUTATION_TESTS: run.tests.join(","),
    },
  });
  if (result.status !== 0 || !existsSync(reportFile)) {
    throw new Error(`Stryker could not try the mutants of ${packageName}: see above`);
  }
  return JSON.parse(readFileSync(reportFile, "utf8")) as StrykerReport;
}

/** As much of what Stryker keeps as is judged here. */
interface FoundMutant {
  readonly status: string;
  readonly statusReason?: string;
  /** Runs while modules load. */
  readonly static?: boolean;
}

/**
 * What was found and may be wrong is tried again. No test is known to reach what runs while modules
 * load, so Stryker would believe for ever that such a mutant survives; and what ended by the clock, not
 * because it was met too often, may have ended because the machine was busy. What is not tried in this
 * run stays as it is.
 */
function forgetDoubtful(incrementalFile: string, run: StrykerRun): void {
  if (!existsSync(incrementalFile)) return;
  const report = JSON.parse(readFileSync(incrementalFile, "utf8")) as {
    readonly files: Record<string, { mutants: readonly FoundMutant[] }>;
  };
  for (const path of sourcesOf(run)) {
    const file = report.files[path];
    if (file === undefined) continue;
    file.mutants = file.mutants.filter(
      ({ static: isStatic, status, statusReason }) =>
        !(status === "Survived" && isStatic === true) &&
        !(status === "Timeout" && statusReason === undefined),
    );
  }
  writeFileSync(incrementalFile, JSON.stringify(report));
}

/** What is broken in a run; paths from the root of the checkout. */
function sourcesOf({ files, packageName }: StrykerRun): string[] {
  return files.map((file) => `packages/${packageName}/src/${file}`);
}

function optionsOf(run: StrykerRun, incrementalFile: string, reportFile: string): object {
  return {
    testRunner: "in-process",
    testRunnerNodeArgs: ["--conditions=@x/source", "--import", standIns],
    plugins: [pathFrom("./in-process-runner.ts"), pathFrom("../ignore-messages-plugin.mjs")],
    ignorers: ["texts"],
    mutate: sourcesOf(run),
    coverageAnalysis: "perTest",
    concurrency: run.concurrency,
    timeoutMS: TIMEOUT_MS,
    timeoutFactor: TIMEOUT_FACTOR,
    incremental: true,
    incrementalFile,
    tempDirName: ".cache/stryker",
    ignorePatterns: ["**/dist", "docs", ".cache"],
    reporters: ["progress-append-only", "json", "html"],
    jsonReporter: { fileName: reportFile },
    htmlReporter: { fileName: reportFile.replace(/\.json$/, ".html") },
    // Sources run as they are; there is no build whose settings would need the copy's paths.
    tsconfigFile: "none",
    disableTypeChecks: false,
    allowConsoleColors: false,
  };
}
