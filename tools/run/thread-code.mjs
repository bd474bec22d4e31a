/**
 * `node tools/run/thread-code.mjs [PACKAGE…]`: writes the code of a member's thread into a module, as
 * one text. Why: docs/decisions/0009-thread-and-typed-payloads.md.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const packages = fileURLToPath(new URL("../../packages/", import.meta.url));

/** Call it after the compiler has built the packages. */
export async function writeThreadCode(names = ["swim", "serf"]) {
  for (const name of names) {
    const dist = join(packages, name, "dist");
    const { outputFiles } = await build({
      absWorkingDir: packages,
      entryPoints: [join(dist, "node", "thread", "thread-main.js")],
      bundle: true,
      write: false,
      platform: "node",
      format: "cjs",
      target: "node20.19",
      banner: { js: '"use strict";' },
      legalComments: "inline",
      logLevel: "warning",
    });
    const module = `export const threadCode = ${JSON.stringify(outputFiles[0].text)};\n`;
    const file = join(dist, "thread-code.js");
    // Other processes may be loading it.
    if (!existsSync(file) || readFileSync(file, "utf8") !== module) writeFileSync(file, module);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await writeThreadCode(process.argv.length > 2 ? process.argv.slice(2) : undefined);
}
