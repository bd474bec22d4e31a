/**
 * A Stryker test runner that loads the tests once and calls them as functions.
 *
 * Vitest would start a worker and load about a hundred modules for every mutant, whereas this
 * runner usually needs a few milliseconds. It relies on tests sharing no state. Stryker starts a
 * new process for static mutants, which take effect at import time.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cwd, env } from "node:process";
import { pathToFileURL } from "node:url";
import type { MutantCoverage } from "@stryker-mutator/api/core";
import {
  DryRunStatus,
  MutantRunStatus,
  TestStatus,
  type DryRunResult,
  type MutantRunOptions,
  type MutantRunResult,
  type TestResult,
  type TestRunner,
  type TestRunnerCapabilities,
} from "@stryker-mutator/api/test-runner";
import { collectTests, type CollectedTest } from "./vitest-shim.ts";

/**
 * Global state shared with Stryker's instrumented code. It selects the active mutant and counts
 * that mutant's hits, meaning how often the mutated code is executed.
 */
interface StrykerState {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  hitCount?: number | undefined;
  hitLimit?: number | undefined;
  mutantCoverage?: MutantCoverage;
}

const strykerState: StrykerState = ((globalThis as { __stryker__?: StrykerState }).__stryker__ ??=
  {});

/**
 * A test is assumed to loop forever if it executes the mutated code this many times more often than
 * it did in the dry run (the run without mutants), plus `MIN_HIT_LIMIT`. The limit applies to each
 * test, because Stryker's own suite-wide limit takes minutes to reach in hot code.
 */
const HIT_LIMIT_FACTOR = 20;
const MIN_HIT_LIMIT = 20_000;
/**
 * The minimum step limit of a test. A step is one execution of any instrumented code, whether or
 * not it belongs to the active mutant. The limit catches infinite loops outside the mutated code,
 * such as waiting for a timer that the mutant dropped, much sooner than Stryker's timeout does.
 */
const MIN_STEP_LIMIT = 3_000_000;

/**
 * Makes instrumented code throw after `limit` steps, which aborts the current test. Returns a
 * function that reports whether the limit was exceeded.
 */
function limitSteps(limit: number): () => boolean {
  let count = 0;
  // Instrumented code reads this property at every step, so a getter can count the steps.
  Object.defineProperty(strykerState, "currentTestId", {
    configurable: true,
    get: () => {
      count += 1;
      if (count > limit) throw new Error(`more than ${limit} steps`);
      return undefined;
    },
  });
  return () => count > limit;
}

/** File in Stryker's sandbox that passes the dry run's hit counts to later runner processes. */
const HITS_FILE = ".mutation-hits.json";

/** A Stryker test runner that runs one package's tests in the current process. */
export class InProcessRunner implements TestRunner {
  #tests: readonly CollectedTest[] | undefined;
  /** Hit counts from the dry run, keyed by test and then by mutant. */
  #hits: MutantCoverage["perTest"] | undefined;
  /** Each test's latest duration in milliseconds, used to run the fastest tests first. */
  readonly #costs = new Map<string, number>();

  capabilities(): TestRunnerCapabilities {
    return { reloadEnvironment: false };
  }

  async dryRun(): Promise<DryRunResult> {
    const tests: TestResult[] = [];
    for (const test of await this.#load()) {
      strykerState.currentTestId = test.id;
      tests.push(await this.#run(test));
    }
    strykerState.currentTestId = undefined;
    const { mutantCoverage } = strykerState;
    this.#hits = mutantCoverage?.perTest ?? {};
    writeFileSync(HITS_FILE, JSON.stringify(this.#hits));
    return mutantCoverage === undefined
      ? { status: DryRunStatus.Complete, tests }
      : { status: DryRunStatus.Complete, tests, mutantCoverage };
  }

  async mutantRun(options: MutantRunOptions): Promise<MutantRunResult> {
    const { activeMutant, mutantActivation, testFilter } = options;
    if (mutantActivation === "static") strykerState.activeMutant = activeMutant.id;
    let tests: readonly CollectedTest[];
    try {
      tests = await this.#load();
    } catch (error) {
      return {
        status: MutantRunStatus.Killed,
        killedBy: [],
        failureMessage: describeError(error),
        nrOfTests: 0,
      };
    }
    const wanted = testFilter === undefined ? undefined : new Set(testFilter);
    const selected = tests
      .filter(({ id }) => wanted === undefined || wanted.has(id))
      .toSorted((a, b) => this.#costOf(a) - this.#costOf(b));
    strykerState.activeMutant = activeMutant.id;
    try {
      return await this.#firstFailure(selected, activeMutant.id);
    } finally {
      strykerState.activeMutant = undefined;
      delete strykerState.currentTestId;
    }
  }

  async #firstFailure(
    selected: readonly CollectedTest[],
    mutant: string,
  ): Promise<MutantRunResult> {
    this.#hits ??= JSON.parse(readFileSync(HITS_FILE, "utf8")) as MutantCoverage["perTest"];
    let nrOfTests = 0;
    for (const test of selected) {
      nrOfTests += 1;
      const hits = this.#hits[test.id] ?? {};
      const limit = MIN_HIT_LIMIT + HIT_LIMIT_FACTOR * (hits[mutant] ?? 0);
      const stepCount = Object.values(hits).reduce((sum, count) => sum + count, 0);
      const isEndless = limitSteps(MIN_STEP_LIMIT + HIT_LIMIT_FACTOR * stepCount);
      strykerState.hitCount = 0;
      strykerState.hitLimit = limit;
      const result = await this.#run(test);
      if (strykerState.hitCount > limit) {
        return { status: MutantRunStatus.Timeout, reason: `met more than ${limit} times` };
      }
      if (isEndless()) return { status: MutantRunStatus.Timeout, reason: "too many steps" };
      if (result.status === TestStatus.Failed) {
        const { failureMessage } = result;
        return { status: MutantRunStatus.Killed, killedBy: [test.id], failureMessage, nrOfTests };
      }
    }
    return { status: MutantRunStatus.Survived, nrOfTests };
  }

  async #run(test: CollectedTest): Promise<TestResult> {
    const { id, title, file } = test;
    const startMs = performance.now();
    let failure: unknown;
    try {
      await test.run();
    } catch (error) {
      failure = error ?? new Error("a test threw nothing");
    }
    const timeSpentMs = performance.now() - startMs;
    this.#costs.set(id, timeSpentMs);
    const base = { id, name: title, fileName: file, timeSpentMs };
    return failure === undefined
      ? { ...base, status: TestStatus.Success }
      : { ...base, status: TestStatus.Failed, failureMessage: describeError(failure) };
  }

  /** Estimates a test's duration. Property tests that have not run yet are assumed to be slow. */
  #costOf({ id, file }: CollectedTest): number {
    return this.#costs.get(id) ?? (file.includes(".property.") ? 100 : 1);
  }

  async #load(): Promise<readonly CollectedTest[]> {
    if (this.#tests !== undefined) return this.#tests;
    await import("../../run/property-seed.ts");
    const all: CollectedTest[] = [];
    for (const file of testFiles()) {
      all.push(...(await collectTests(file, () => import(pathToFileURL(join(cwd(), file)).href))));
    }
    this.#tests = all;
    return all;
  }
}

/**
 * Matches the slow test files that mutation testing skips, such as cluster simulations, real I/O
 * tests and wire format tests.
 */
const EXCLUDED =
  /\.(sim|long|nightly|types)\.test|\/node\/|\/wire\/|\/(hostile-input|cluster|default-queue-limit)\./;

/** Lists the test files, relative to the working directory (Stryker's sandbox). */
function testFiles(): string[] {
  const directory = env["MUTATION_FOLDER"] ?? "";
  const prefixes = (env["MUTATION_TESTS"] ?? "").split(",");
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => prefixes.some((prefix) => path.startsWith(prefix)))
    .map((path) => join(directory, path))
    .filter((path) => path.endsWith(".test.ts") && !EXCLUDED.test(path))
    .sort();
}

function describeError(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}

/** Stryker discovers plugins through this export. */
export const strykerPlugins: readonly object[] = [
  { kind: "TestRunner", name: "in-process", injectableClass: InProcessRunner },
];
