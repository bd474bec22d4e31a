/** Makes our program as users get it, for the benchmarks. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Program } from "../../interop/src/programs.ts";
import { root } from "./update-docs.ts";

/** Packs our program, and installs it with npm into a temporary folder. */
export function installedProgram(): Program {
  const folder = temporaryFolder();
  run(process.execPath, join(root, "tools/run/pack.mjs"), folder);
  const packed = readdirSync(folder).find((name) => name.startsWith("x-serf-cli-"));
  if (packed === undefined) throw new Error(`the program was not packed into ${folder}`);
  run("npm", "install", "--global", `--prefix=${folder}`, "--no-audit", join(folder, packed));
  return { name: "ours", executable: join(folder, "bin", "serf"), words: [] };
}

/** Builds our program as one file in a temporary folder. */
export function standaloneProgram(): Program {
  const executable = join(temporaryFolder(), "serf");
  run(process.execPath, join(root, "tools/run/executable.mjs"), executable);
  return { name: "ours", executable, words: [] };
}

/**
 * Removes variables that change how Node starts. With `NODE_EXTRA_CA_CERTS`, Node 20 reads hundreds
 * of certificates before any program runs. Call this last, since npm may need them.
 */
export function useNodeDefaults(): void {
  delete process.env["NODE_EXTRA_CA_CERTS"];
  delete process.env["NODE_OPTIONS"];
}

/** Makes a folder that is removed when this process ends. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "serf-bench-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function run(executable: string, ...words: readonly string[]): void {
  execFileSync(executable, words, { stdio: ["ignore", "ignore", "inherit"] });
}
