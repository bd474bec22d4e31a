/**
 * Type-checks all tests, examples, benchmarks and tools. (The build checks the package sources.) A
 * single `tsc` run is three times as fast as one run per package.
 */
import { runTool } from "./prepare.mjs";
import { packageFolders } from "./bundle/workspace.mjs";

const projects = packageFolders().map((directory) => `${directory}/test`);
// `tsc` already checks the projects in parallel, so more checkers per project only repeat work.
process.exit(runTool("typescript", "tsc", ["-b", ...projects, "--checkers", "1"]));
