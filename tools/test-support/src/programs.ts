/** Locates the binaries that the interoperability tests run, including HashiCorp Serf. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { hashicorpSerf } from "./index.ts";

export { programOnPath } from "./index.ts";

/** A Serf implementation: an executable and the arguments that precede the subcommand. */
export interface Program {
  readonly name: "ours" | "reference";
  readonly executable: string;
  readonly words: readonly string[];
}

const root = join(import.meta.dirname, "../../../");
const script = join(root, "apps", "cli", "bin", "serf.js");

/** Returns the standalone binary under test, which the environment variable `SERF_OURS` names. */
export function ourBinary(): string | undefined {
  return process.env["SERF_OURS"] || undefined;
}

/**
 * Returns the binary under test, or else our built CLI. The CLI must already be built, which
 * `npm test` does automatically.
 */
export function ourProgram(): Program {
  const built = join(root, "apps", "cli", "dist", "bundle", "serf.cjs");
  if (!existsSync(built)) throw new Error("build first: node tools/run/prepare.mjs");
  const executable = ourBinary();
  if (executable !== undefined) return { name: "ours", executable, words: [] };
  return { name: "ours", executable: process.execPath, words: [script] };
}

/** Returns {@link ourProgram} as a single executable file, for shell scripts and the `PATH`. */
export function ourCommand(): string {
  return ourBinary() ?? join(root, "serf");
}

/**
 * Returns our CLI with a module preloaded. An AOT binary runs no other code, so in place of the
 * binary under test, this runs the bundles on Bun, the binary's runtime.
 */
export function ourProgramWithPreload(file: string): Program {
  if (ourBinary() === undefined) {
    const words = ["--import", pathToFileURL(file).href, script];
    return { name: "ours", executable: process.execPath, words };
  }
  const printBun = join(root, "tools", "run", "binary", "bun.mjs");
  const bun = execFileSync(process.execPath, [printBun], { encoding: "utf8" }).trim();
  return { name: "ours", executable: bun, words: ["--preload", file, script] };
}

/** Returns HashiCorp Serf, if {@link hashicorpSerf} finds it. */
export function referenceProgram(): Program | undefined {
  const executable = hashicorpSerf();
  return executable === undefined ? undefined : { name: "reference", executable, words: [] };
}
