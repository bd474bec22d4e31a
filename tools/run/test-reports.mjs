/**
 * Adds up the test counts in each package's Vitest report, including reports that turbo restored
 * from its cache.
 */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { packageFolders, root } from "./workspace.mjs";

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
      const report = readReport(path);
      if (report === undefined) continue;
      this.#awaited.delete(directory);
      this.#add(directory, report);
    }
  }

  #add(directory, report) {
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
    this.#print(`${directory.padEnd(26)}${parts.filter(Boolean).join(", ")}`);
  }
}

/** Parses a JSON report, or returns `undefined` if the file is missing or only partly written. */
function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    if (error instanceof SyntaxError || error.code === "ENOENT") return undefined;
    throw error;
  }
}
