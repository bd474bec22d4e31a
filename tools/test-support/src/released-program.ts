/** Builds earlier releases of our CLI from this repository's git history. */
import { join } from "node:path";
import { releasedCheckout } from "./index.ts";
import type { Program } from "./programs.ts";

/** Returns our `serf` CLI as it was in the given release, building it if necessary. */
export async function releasedProgram(release: string): Promise<Program> {
  const script = join(await releasedCheckout(release), "apps", "cli", "bin", "serf.js");
  return { name: "ours", executable: process.execPath, words: [script] };
}
