/**
 * Adds up the test counts in each package's Vitest report, including reports that turbo restored
 * from its cache.
 */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isFullSuite } from "../../test-support/src/index.ts";
import { packageFolders, root } from "../bundle/workspace.mjs";

export class TestReports {
  totals = { passed: 0, failed: 0, skipped: 0 };
  #startMs = Date.now();
  /** Paths of the reports that have not been read yet, keyed by package directory. */
  #awaited = new Map();
  #print;

  /**
   * Deletes the reports of earlier runs.
   * @param print - called with a summary line for each package.
   */
  constructor(print) {
    this.#print = print;
    for (const directory of packageFolders()) {
      const path = join(root, directory, "reports", "tests.json");
      rmSync(path, { force: true });
      this.#awaited.set(directory, path);
    }
  }

  /** Counts and prints the reports that were written since the last call. */
  readNew() {
    for (const [directory, path] of this.#awaited) {
      if (this.read(directory, path)) this.#awaited.delete(directory);
    }
  }

  /** Counts and prints one report. Returns false if it has not been written. */
  read(title, path) {
    const report = readReport(path);
    if (report !== undefined) this.#add(title, report);
    return report !== undefined;
  }

  /**
   * Prints the totals, and returns the exit code.
   * @param hasSucceeded - whether all commands succeeded, including those that run no tests.
   */
  finish(hasSucceeded) {
    const { passed, skipped } = this.totals;
    let failed = this.totals.failed || (hasSucceeded ? 0 : 1);
    if (skipped > 0) {
      this.#print(
        `${skipped} tests were skipped: they run only with TEST_FULL=1, or need something that is missing here (Linux, root, IPv6 or a program listed in .ci/run).`,
      );
      if (isFullSuite()) failed += skipped;
    }
    this.#print(`${passed} passed, ${failed} failed`);
    return failed === 0 && passed > 0 ? 0 : 1;
  }

  #add(title, report) {
    const passed = report.numPassedTests;
    // Count a test file that fails to load as a failure, although it reports no failed tests.
    const failed = report.numFailedTests || (report.success ? 0 : 1);
    const skipped = report.numPendingTests + report.numTodoTests;
    this.totals.passed += passed;
    this.totals.failed += failed;
    this.totals.skipped += skipped;
    const seconds = Math.round((Date.now() - report.startTime) / 1000);
    const parts = [
      `${String(passed).padStart(5)} passed`,
      failed > 0 && `${failed} FAILED`,
      skipped > 0 && `${skipped} skipped`,
      report.startTime < this.#startMs ? "unchanged" : `${seconds} s`,
    ];
    this.#print(`${title.padEnd(26)}${parts.filter(Boolean).join(", ")}`);
  }
}

/** Parses a JSON report, or returns `undefined` if the file is missing or only partly written. */
export function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    if (error instanceof SyntaxError || error.code === "ENOENT") return undefined;
    throw error;
  }
}
