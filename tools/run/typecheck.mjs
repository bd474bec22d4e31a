/**
 * Checks the types of all tests, examples, benchmarks and tools. The build checks the sources.
 * One run for all packages takes a third of the time of a run for each.
 */
import { runTool } from "./prepare.mjs";
import { packageFolders } from "./workspace.mjs";

const projects = packageFolders().map((folder) => `${folder}/test`);
process.exit(runTool("typescript", "tsc", ["-b", ...projects]));
