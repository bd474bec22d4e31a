/** Builds and installs the release artefacts, so that benchmarks measure what users run. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Program } from "@x/test-support/programs";
import { root } from "./update-docs.ts";

/** Packs the CLI and installs it with npm into a temporary directory. */
export function installedProgram(): Program {
  const directory = temporaryFolder();
  run(process.execPath, join(root, "tools/run/release/pack.mjs"), directory);
  const packed = readdirSync(directory).find((name) => name.startsWith("x-serf-cli-"));
  if (packed === undefined) throw new Error(`the program was not packed into ${directory}`);
  run("npm", "install", "--global", `--prefix=${directory}`, "--no-audit", join(directory, packed));
  return { name: "ours", executable: join(directory, "bin", "serf"), words: [] };
}

/** Builds the standalone binary in a temporary directory. */
export function standaloneProgram(): Program {
  const executable = join(temporaryFolder(), "serf");
  run(process.execPath, join(root, "tools/run/executable.mjs"), executable);
  return { name: "ours", executable, words: [] };
}

/**
 * Unsets environment variables that affect Node's startup. Call this only after
 * `installedProgram`, because npm may need the variables.
 */
export function useNodeDefaults(): void {
  delete process.env["NODE_OPTIONS"];
  delete process.env["NODE_DISABLE_COMPILE_CACHE"];
}

let temporaryRoot: string | undefined;

/** Creates a directory that is removed when this process exits. */
export function temporaryFolder(): string {
  if (temporaryRoot === undefined) {
    const directory = mkdtempSync(join(tmpdir(), "serf-bench-"));
    process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
    temporaryRoot = directory;
  }
  return mkdtempSync(join(temporaryRoot, "part-"));
}

function run(executable: string, ...args: readonly string[]): void {
  execFileSync(executable, args, { stdio: ["ignore", "ignore", "inherit"] });
}
