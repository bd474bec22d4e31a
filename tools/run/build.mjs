#!/usr/bin/env node
/**
 * `pnpm build`: builds all packages. Extra arguments are passed to turbo.
 *
 * pnpm falls back to this binary because the root has no `build` script. Such a script would make
 * npm install the development dependencies during an install from Git, which fails.
 */
import { run, turboCommand } from "./prepare.mjs";

const { words, env } = turboCommand(["build", ...process.argv.slice(2)]);
process.exit(run(process.execPath, words, { env }));
