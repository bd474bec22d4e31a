/**
 * `npm test`: installs, builds, checks types, style and format, and runs every test.
 *
 * turbo runs the tasks of all packages, and skips those that passed with the same inputs. Further
 * arguments go to turbo: `npm test -- --force`, `npm test -- --filter=@x/swim`.
 * The last line is `N passed, N failed`; the exit code is 0 only if nothing failed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { delimiter } from "node:path";
import { prepare, root, turboCommand } from "./prepare.mjs";
import { TestReports } from "./test-reports.mjs";

const isCi = Boolean(process.env.CI);

await prepare((line) => console.log(line));

/** Tests run other programs, so a result holds only until Node changes or a program is installed. */
const machine = [
  process.version,
  ...(process.env.PATH ?? "").split(delimiter).map(changedAtMs),
].join();

function changedAtMs(folder) {
  try {
    return statSync(folder || ".").mtimeMs;
  } catch {
    // No test can start a program from there either.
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
    // The long tests measure time between real processes, so they get the processors alone.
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
// A check has failed, or a test file could not be loaded; turbo has named it.
if (status !== 0 && failed === 0) failed = 1;
if (skipped > 0) {
  console.log(
    `${skipped} tests were skipped: they run only under CI, or need something that is missing here (Linux, root, IPv6 or a program listed in .ci/run).`,
  );
  if (isCi) failed += skipped;
}
console.log(`${passed} passed, ${failed} failed`);
process.exit(failed === 0 && passed > 0 ? 0 : 1);
