/**
 * `node tools/run/binary/test-executable.mjs [FILE]`: runs the I/O unit tests under Bun, and the CLI and
 * end-to-end tests against the standalone binary FILE. Without FILE, it builds the binary first.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { testExecutable } from "./executable-suites.mjs";
import { fail, prepare } from "../prepare.mjs";
import { TestReports } from "../testing/test-reports.mjs";

const [, , given] = process.argv;
const file = given === undefined ? undefined : resolve(given);
if (file !== undefined && !existsSync(file)) fail(`${file} does not exist.`);
await prepare();
const reports = new TestReports((line) => console.log(line));
process.exit(
  reports.finish(
    testExecutable(reports, ["tools/e2e", "apps/agent/test/lifecycle", "apps/cli"], file),
  ),
);
