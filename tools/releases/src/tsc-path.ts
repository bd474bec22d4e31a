/** Finds the project's TypeScript compiler. */
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

const manifest = createRequire(import.meta.url).resolve("typescript/package.json");

/** The path of the `tsc` script, to be run with Node. */
export const compilerScript: string = join(dirname(manifest), "bin", "tsc");
