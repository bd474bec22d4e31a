/**
 * `node tools/run/binary/test-executable.mjs [FILE]`: runs the I/O unit tests under Bun, and the CLI and
 * end-to-end tests against the standalone binary FILE. Without FILE, it builds the binary first.
 * With `--core`, only the tests that depend most on the runtime run against the binary.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { COMPLETE_SUITE, CORE_SUITE, testExecutable } from "./executable-suites.mjs";
import { fail, prepare } from "../prepare.mjs";
import { TestReports } from "../testing/test-reports.mjs";

const { values, positionals } = parseArgs({
  options: { core: { type: "boolean" } },
  allowPositionals: true,
});
const [given] = positionals;
const file = given === undefined ? undefined : resolve(given);
if (file !== undefined && !existsSync(file)) fail(`${file} does not exist.`);
await prepare();
const reports = new TestReports((line) => console.log(line));
const suite = values.core ? CORE_SUITE : COMPLETE_SUITE;
process.exit(reports.finish(testExecutable(reports, suite, file)));
