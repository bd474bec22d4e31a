/**
 * `npm test`: installs, builds, checks types, style and format, and runs every test.
 *
 * turbo runs the tasks of all packages, and skips any task that has already passed with the same
 * inputs. Extra arguments are passed to turbo: `npm test -- --force`,
 * `npm test -- --filter=@x/swim`. The last line is `N passed, N failed`; the exit code is 0 only if
 * nothing failed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { delimiter } from "node:path";
import { prepare, root, turboCommand } from "./prepare.mjs";
import { TestReports } from "./test-reports.mjs";

const isCi = Boolean(process.env.CI);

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
    ...(isCi ? ["--concurrency=1"] : []),
    ...process.argv.slice(2),
  ],
  { TEST_BUILT: "1", TEST_MACHINE: machine },
);

const reports = new TestReports((line) => console.log(line));
const turbo = spawn(process.execPath, words, { cwd: root, env, stdio: ["ignore", 1, 2] });
const watch = setInterval(() => reports.readNew(), 200);
const [status] = await once(turbo, "close");
clearInterval(watch);
reports.readNew();

const { passed, skipped } = reports.totals;
let { failed } = reports.totals;
// Count failures outside tests, such as lint or type errors. turbo has printed the details.
if (status !== 0 && failed === 0) failed = 1;
if (skipped > 0) {
  console.log(
    `${skipped} tests were skipped: they run only under CI, or need something that is missing here (Linux, root, IPv6 or a program listed in .ci/run).`,
  );
  if (isCi) failed += skipped;
}
console.log(`${passed} passed, ${failed} failed`);
process.exit(failed === 0 && passed > 0 ? 0 : 1);
