/**
 * `npm run test:executable [FILE]`: runs the CLI and interop tests against the standalone binary
 * FILE. Without FILE, it builds the binary first.
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { fail, root, runTool, run } from "./prepare.mjs";

const isWindows = process.platform === "win32";
const [, , given] = process.argv;
const file = resolve(given ?? join(root, "dist", isWindows ? "serf.exe" : "serf"));
if (given === undefined) {
  const status = run(process.execPath, [join(root, "tools", "run", "executable.mjs"), file]);
  if (status !== 0) process.exit(status);
} else if (!existsSync(file)) {
  fail(`${file} does not exist.`);
}
const env = { ...process.env, SERF_OURS: file };
process.exit(
  runTool("vitest", "vitest", ["run", "tools/interop", "apps/cli", "packages/cli"], { env }),
);
