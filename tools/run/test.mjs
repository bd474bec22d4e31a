/**
 * `npm test`: installs, builds, checks types, style and format, and runs every test.
 *
 * turbo runs the tasks of all packages, and skips any task that has already passed with the same
 * inputs. Extra arguments are passed to turbo: `npm test -- --force`,
 * `npm test -- --filter=@x/swim`. The last line is `N passed, N failed`; the exit code is 0 only if
 * nothing failed.
 *
 * `npm test -- --executable` then also builds the standalone binary and runs its core tests.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { delimiter } from "node:path";
import { CORE_PROGRAM_TESTS, testExecutable } from "./executable-suites.mjs";
import { prepare, root, turboCommand } from "./prepare.mjs";
import { TestReports } from "./test-reports.mjs";

const isFullSuite = process.env.TEST_FULL === "1";
const args = process.argv.slice(2);

// The compiler and the type-aware linter are Go programs, which need about 15 % less CPU time with
// fewer garbage collections. CI keeps the default, because its tests measure HashiCorp Serf.
if (!isFullSuite) process.env.GOGC ??= "300";

await prepare((line) => console.log(line));

/**
 * A fingerprint of this machine for turbo's cache key: the Node version and the modification time
 * of each `PATH` directory. Tests run external programs, so changing Node or installing a program
 * must invalidate cached results.
 */
const machine = [
  process.version,
  ...(process.env.PATH ?? "").split(delimiter).map(changedAtMs),
].join();

function changedAtMs(directory) {
  try {
    return statSync(directory || ".").mtimeMs;
  } catch {
    // Ignore missing or inaccessible PATH entries.
    return undefined;
  }
}

const { words, env } = turboCommand(
  [
    "test",
    "typecheck:all",
    "lint:all",
    "--continue=dependencies-successful",
    "--log-order=grouped",
    // Run one task at a time in CI, because the long tests are sensitive to CPU contention.
    ...(isFullSuite ? ["--concurrency=1"] : []),
    ...args.filter((arg) => arg !== "--executable"),
  ],
  {
    TEST_BUILT: "1",
    TEST_MACHINE: machine,
    // With extra CAs, Node 20 loads all certificates at startup, which more than doubles the cost of
    // each `serf` command. Tests that download packages restore the variable with `downloadEnv`.
    NODE_EXTRA_CA_CERTS: undefined,
    TEST_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS,
  },
);

const reports = new TestReports((line) => console.log(line));
const turbo = spawn(process.execPath, words, { cwd: root, env, stdio: ["ignore", 1, 2] });
const watch = setInterval(() => reports.readNew(), 200);
const [status] = await once(turbo, "close");
clearInterval(watch);
reports.readNew();

const hasExecutableFailed =
  args.includes("--executable") && !testExecutable(reports, CORE_PROGRAM_TESTS);
process.exit(reports.finish(status === 0 && !hasExecutableFailed));
