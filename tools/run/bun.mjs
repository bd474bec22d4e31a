/** Installs the Bun runtime of the standalone binary. It is too large to be a dependency. */
import { installExtra, toolScript } from "./prepare.mjs";

export const BUN_VERSION = "1.5.0";

/** Returns the path of the Bun executable. Set `BUN` to use a different one. */
export function bunExecutable() {
  return process.env.BUN || toolScript("bun", "bun", installExtra({ bun: BUN_VERSION }));
}
