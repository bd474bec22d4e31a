/**
 * `npm test`: installs, builds, checks types, style and format, and runs every test.
 * The last line is `N passed, N failed`; the exit code is 0 only if nothing failed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { constants, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { prepare, root, runTool, toolScript } from "./prepare.mjs";

const isCi = Boolean(process.env.CI);

await prepare((line) => console.log(line));

// These use the processors while tests wait for other programs.
const checks = Promise.all([
  check("types of the tests", "typescript", "tsc", ["-p", "tsconfig.tests.json"]),
  check("types of the pages", "typescript", "tsc", ["-p", "apps/dashboard/test"]),
  check("types of the lab", "typescript", "tsc", ["-p", "apps/lab/test"]),
  check("lint", "oxlint", "oxlint", ["--type-aware", "--deny-warnings", "--quiet"]),
  check("format", "prettier", "prettier", ["--check", ".", "--cache", "--log-level", "warn"]),
]);

// Simulations run with a hundred seeds under CI, and with a thousand every night.
if (!isCi) process.env.SIM_SEEDS ??= "10";
process.env.TEST_BUILT = "1";
console.log("Running the tests ...");
const folder = mkdtempSync(join(tmpdir(), "serf-test-"));
const report = join(folder, "report.json");
const args = ["run", "--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
const status = runTool("vitest", "vitest", [...args, ...process.argv.slice(2)]);
const totals = existsSync(report) ? JSON.parse(readFileSync(report, "utf8")) : undefined;
rmSync(folder, { recursive: true, force: true });

console.log("Checking types, rules and format ...");
const failedChecks = (await checks).filter((hasPassed) => !hasPassed).length;

const passed = totals?.numPassedTests ?? 0;
let failed = (totals?.numFailedTests ?? 0) + failedChecks;
const skipped = (totals?.numPendingTests ?? 0) + (totals?.numTodoTests ?? 0);
if (status !== 0 && failed === 0) failed = 1;
if (skipped > 0) {
  console.log(
    `${skipped} tests were skipped: they need a program that is missing (see .ci/run), or run under CI.`,
  );
  if (isCi) failed += skipped;
}
console.log(`${passed} passed, ${failed} failed`);
process.exit(failed === 0 && passed > 0 ? 0 : 1);

/** Runs one check beside the tests, and prints its output after theirs. @returns whether it ended with 0. */
async function check(name, packageName, binary, args) {
  const script = toolScript(packageName, binary);
  const child = spawn(process.execPath, [script, ...args], { cwd: root });
  setPriority(child.pid, constants.priority.PRIORITY_LOW);
  child.stdout.pipe(process.stdout);
  child.stderr.pipe(process.stderr);
  const [status] = await once(child, "close");
  if (status !== 0) console.log(`FAILED: ${name}`);
  return status === 0;
}
