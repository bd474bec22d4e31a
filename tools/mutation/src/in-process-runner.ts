/**
 * A test runner for Stryker that loads the tests once and calls them in its own process.
 *
 * A run of vitest starts a worker and loads a hundred modules, for each mutant anew; here a mutant
 * costs the tests that reach it, a few milliseconds most often. What makes it right is a house rule:
 * tests share no state. A mutant that matters while modules load gets a fresh process by Stryker.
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

/** What the mutants read: which of them is on, and how often it may still be met. */
interface Switchboard {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  hitCount?: number | undefined;
  hitLimit?: number | undefined;
  mutantCoverage?: MutantCoverage;
}

const switchboard: Switchboard = ((globalThis as { __stryker__?: Switchboard }).__stryker__ ??= {});

/**
 * A mutant is called endless once a test meets it twenty times as often as it does without it.
 * Stryker counts over all tests together, which takes minutes in a loop that is run a million times.
 */
const HIT_LIMIT_FACTOR = 20;
const LEAST_HIT_LIMIT = 20_000;
/**
 * An endless loop need not contain the mutant: a test may wait for a timer that the mutant has lost. So all
 * steps in mutated files count too. The clock would notice only after twice the time of all tests.
 */
const LEAST_STEP_LIMIT = 3_000_000;

/** Counts the steps of one test, and stops it at the limit. @returns whether the limit was passed. */
function limitSteps(limit: number): () => boolean {
  let count = 0;
  // Mutated code reads this field at each step.
  Object.defineProperty(switchboard, "currentTestId", {
    configurable: true,
    get: () => {
      count += 1;
      if (count > limit) throw new Error(`more than ${limit} steps`);
      return undefined;
    },
  });
  return () => count > limit;
}

/** In Stryker's copy of the checkout: what the first run counted, for processes that come later. */
const HITS_FILE = ".mutation-hits.json";

/** Calls the tests of one package. */
export class InProcessRunner implements TestRunner {
  #claims: readonly CollectedTest[] | undefined;
  /** By test and mutant: how often the test meets the place of the mutant. */
  #hits: MutantCoverage["perTest"] | undefined;
  /** Milliseconds each test took last: quick ones are asked first. */
  readonly #costs = new Map<string, number>();

  capabilities(): TestRunnerCapabilities {
    return { reloadEnvironment: false };
  }

  async dryRun(): Promise<DryRunResult> {
    const tests: TestResult[] = [];
    for (const claim of await this.#load()) {
      switchboard.currentTestId = claim.id;
      tests.push(await this.#run(claim));
    }
    switchboard.currentTestId = undefined;
    const { mutantCoverage } = switchboard;
    this.#hits = mutantCoverage?.perTest ?? {};
    writeFileSync(HITS_FILE, JSON.stringify(this.#hits));
    return mutantCoverage === undefined
      ? { status: DryRunStatus.Complete, tests }
      : { status: DryRunStatus.Complete, tests, mutantCoverage };
  }

  async mutantRun(options: MutantRunOptions): Promise<MutantRunResult> {
    const { activeMutant, mutantActivation, testFilter } = options;
    if (mutantActivation === "static") switchboard.activeMutant = activeMutant.id;
    let claims: readonly CollectedTest[];
    try {
      claims = await this.#load();
    } catch (error) {
      return {
        status: MutantRunStatus.Killed,
        killedBy: [],
        failureMessage: textOf(error),
        nrOfTests: 0,
      };
    }
    const wanted = testFilter === undefined ? undefined : new Set(testFilter);
    const asked = claims
      .filter(({ id }) => wanted === undefined || wanted.has(id))
      .toSorted((a, b) => this.#costOf(a) - this.#costOf(b));
    switchboard.activeMutant = activeMutant.id;
    try {
      return await this.#firstFailure(asked, activeMutant.id);
    } finally {
      switchboard.activeMutant = undefined;
      delete switchboard.currentTestId;
    }
  }

  async #firstFailure(asked: readonly CollectedTest[], mutant: string): Promise<MutantRunResult> {
    this.#hits ??= JSON.parse(readFileSync(HITS_FILE, "utf8")) as MutantCoverage["perTest"];
    let nrOfTests = 0;
    for (const claim of asked) {
      nrOfTests += 1;
      const hits = this.#hits[claim.id] ?? {};
      const limit = LEAST_HIT_LIMIT + HIT_LIMIT_FACTOR * (hits[mutant] ?? 0);
      const stepCount = Object.values(hits).reduce((sum, count) => sum + count, 0);
      const isEndless = limitSteps(LEAST_STEP_LIMIT + HIT_LIMIT_FACTOR * stepCount);
      switchboard.hitCount = 0;
      switchboard.hitLimit = limit;
      const result = await this.#run(claim);
      if (switchboard.hitCount > limit) {
        return { status: MutantRunStatus.Timeout, reason: `met more than ${limit} times` };
      }
      if (isEndless()) return { status: MutantRunStatus.Timeout, reason: "too many steps" };
      if (result.status === TestStatus.Failed) {
        const { failureMessage } = result;
        return { status: MutantRunStatus.Killed, killedBy: [claim.id], failureMessage, nrOfTests };
      }
    }
    return { status: MutantRunStatus.Survived, nrOfTests };
  }

  async #run(claim: CollectedTest): Promise<TestResult> {
    const { id, title, file } = claim;
    const startMs = performance.now();
    let failure: unknown;
    try {
      await claim.run();
    } catch (error) {
      failure = error ?? new Error("a test threw nothing");
    }
    const timeSpentMs = performance.now() - startMs;
    this.#costs.set(id, timeSpentMs);
    const base = { id, name: title, fileName: file, timeSpentMs };
    return failure === undefined
      ? { ...base, status: TestStatus.Success }
      : { ...base, status: TestStatus.Failed, failureMessage: textOf(failure) };
  }

  /** In a process that has run nothing yet, laws are taken for dear. */
  #costOf({ id, file }: CollectedTest): number {
    return this.#costs.get(id) ?? (file.includes(".property.") ? 100 : 1);
  }

  async #load(): Promise<readonly CollectedTest[]> {
    if (this.#claims !== undefined) return this.#claims;
    await import("../../run/property-seed.ts");
    const all: CollectedTest[] = [];
    for (const file of testFiles()) {
      all.push(...(await collectTests(file, () => import(pathToFileURL(join(cwd(), file)).href))));
    }
    this.#claims = all;
    return all;
  }
}

/** Stories of whole clusters, real sockets and files, and tests of bytes. They take long. */
const LEFT_OUT =
  /\.(sim|long|nightly|types)\.test|\/node\/|\/wire\/|\/(hostile-input|cluster|default-queue-limit)\./;

/** Paths from the current folder, which is Stryker's copy of the checkout. */
function testFiles(): string[] {
  const folder = env["MUTATION_FOLDER"] ?? "";
  const beginnings = (env["MUTATION_TESTS"] ?? "").split(",");
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((path) => beginnings.some((beginning) => path.startsWith(beginning)))
    .map((path) => join(folder, path))
    .filter((path) => path.endsWith(".test.ts") && !LEFT_OUT.test(path))
    .sort();
}

function textOf(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}

/** In the shape Stryker looks for in a module of plugins. */
export const strykerPlugins: readonly object[] = [
  { kind: "TestRunner", name: "in-process", injectableClass: InProcessRunner },
];
