/** Locates the binaries that the interoperability tests run, including HashiCorp Serf. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { hashicorpSerf } from "@x/test-support";

export { programOnPath } from "@x/test-support";

/** A Serf implementation: an executable and the arguments that precede the subcommand. */
export interface Program {
  readonly name: "ours" | "reference";
  readonly executable: string;
  readonly words: readonly string[];
}

const root = fileURLToPath(new URL("../../../", import.meta.url));

/**
 * Returns our built CLI, or the binary that the environment variable `SERF_OURS` names. The CLI
 * must already be built, which `npm test` does automatically.
 */
export function ourProgram(): Program {
  const script = join(root, "apps", "cli", "bin", "serf.js");
  const built = join(root, "apps", "cli", "dist", "bundle", "serf.cjs");
  if (!existsSync(built)) throw new Error("build first: node tools/run/prepare.mjs");
  const executable = process.env["SERF_OURS"];
  if (executable !== undefined && executable !== "") return { name: "ours", executable, words: [] };
  return { name: "ours", executable: process.execPath, words: [script] };
}

/** Returns HashiCorp Serf, if {@link hashicorpSerf} finds it. */
export function referenceProgram(): Program | undefined {
  const executable = hashicorpSerf();
  return executable === undefined ? undefined : { name: "reference", executable, words: [] };
}
