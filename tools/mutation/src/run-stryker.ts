/**
 * Runs Stryker on one package in incremental mode.
 *
 * Results are cached in `.cache/mutation`. Later runs retest only mutants whose code or tests have
 * changed, and keep the cached results of files that are not selected.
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
  /** Files to mutate, relative to the package's `src` directory. */
  readonly files: readonly string[];
  /** Path prefixes of the tests to run, relative to the package's `test` directory. */
  readonly tests: readonly string[];
  /** Number of workers. Each worker uses one core. */
  readonly concurrency: number;
  /** Whether to discard cached results. */
  readonly isFresh: boolean;
}

const tsx = import.meta.resolve("tsx");
const shims = new URL("../register-shims.mjs", import.meta.url).href;

function pathFrom(relative: string): string {
  return fileURLToPath(new URL(relative, import.meta.url));
}

/**
 * A mutant's timeout is {@link TIMEOUT_FACTOR} times the normal test duration plus this margin. The
 * margin is generous, because a timeout on a busy machine would wrongly count as a kill.
 */
const TIMEOUT_MS = 10_000;
const TIMEOUT_FACTOR = 2;

/**
 * Runs Stryker and returns its report.
 *
 * @throws {Error} if Stryker fails, most often because a test fails without any mutant.
 */
export function runStryker(run: StrykerRun): StrykerReport {
  const { packageName, root } = run;
  const cacheDirectory = join(root, ".cache", "mutation");
  mkdirSync(cacheDirectory, { recursive: true });
  const incremental = join(cacheDirectory, `${packageName}.incremental.json`);
  if (run.isFresh) rmSync(incremental, { force: true });
  else evictUnreliableResults(incremental, run);
  const reportFile = join(cacheDirectory, `${packageName}.report.json`);
  rmSync(reportFile, { force: true });
  const settings = join(cacheDirectory, `${packageName}.stryker.json`);
  writeFileSync(settings, JSON.stringify(optionsOf(run, incremental, reportFile), undefined, 2));

  const stryker = join(root, "node_modules", "@stryker-mutator", "core", "bin", "stryker.js");
  const result = spawnSync(execPath, [stryker, "run", settings], {
    cwd: root,
    stdio: "inherit",
    env: {
      ...process.env,
      // Lets every Stryker process load TypeScript plugins and sources.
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

/** The fields that this tool reads from a mutant in Stryker's incremental file. */
interface CachedMutant {
  readonly status: string;
  readonly statusReason?: string;
  /** Whether the mutated code runs at import time. */
  readonly static?: boolean;
}

/**
 * Removes two kinds of unreliable results for the selected files from Stryker's cache, so that
 * those mutants are tested again:
 *
 * - Survivors whose code runs at import time (static mutants). Stryker records no covering tests
 *   for them, so it would not retest them when a test changes.
 * - Wall-clock timeouts, which may have been caused by a busy machine instead of the mutant.
 */
function evictUnreliableResults(incrementalFile: string, run: StrykerRun): void {
  if (!existsSync(incrementalFile)) return;
  const report = JSON.parse(readFileSync(incrementalFile, "utf8")) as {
    readonly files: Record<string, { mutants: readonly CachedMutant[] }>;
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

/** Lists the files to mutate, relative to the repository root. */
function sourcesOf({ files, packageName }: StrykerRun): string[] {
  return files.map((file) => `packages/${packageName}/src/${file}`);
}

function optionsOf(run: StrykerRun, incrementalFile: string, reportFile: string): object {
  return {
    testRunner: "in-process",
    testRunnerNodeArgs: ["--conditions=@x/source", "--import", shims],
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
    // There is no build step, so Stryker need not rewrite tsconfig paths for its sandbox.
    tsconfigFile: "none",
    disableTypeChecks: false,
    allowConsoleColors: false,
  };
}
