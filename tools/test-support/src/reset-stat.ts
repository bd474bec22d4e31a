/**
 * Runs before each test file. While the latest `stat` of a process describes a pipe or socket,
 * Node's module loader resolves no symbolic links, so pnpm's packages miss their dependencies. An
 * earlier file in the same worker may have left that state behind, and any other `stat` ends it.
 */
import { statSync } from "node:fs";

statSync(".");
