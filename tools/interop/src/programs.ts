/** Locates the binaries that the interoperability tests run, including HashiCorp Serf. */
import { execFileSync } from "node:child_process";
import { accessSync, constants, existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";

/** A Serf implementation: an executable and the arguments that precede the subcommand. */
export interface Program {
  readonly name: "ours" | "reference";
  readonly executable: string;
  readonly words: readonly string[];
}

const root = fileURLToPath(new URL("../../../", import.meta.url));

/** Thrown if `SERF_REFERENCE` does not point to a working HashiCorp Serf binary. */
export class ProgramError extends Error {
  override readonly name = "ProgramError";
}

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

function onPath(name: string): string | undefined {
  for (const directory of (process.env["PATH"] ?? "").split(delimiter)) {
    const candidate = join(directory, name);
    try {
      accessSync(candidate, constants.X_OK);
      return candidate;
    } catch {
      // Try the next directory.
    }
  }
  return undefined;
}

/**
 * Locates HashiCorp Serf through the environment variable `SERF_REFERENCE`, or else on `PATH`.
 *
 * A missing binary causes a warning that tests are skipped, or an error if `CI` is set.
 *
 * @throws {ProgramError} if `SERF_REFERENCE` does not point to HashiCorp Serf.
 */
export function referenceProgram(): Program | undefined {
  const named = process.env["SERF_REFERENCE"];
  const executable = named || onPath("serf");
  if (executable !== undefined) {
    const version = versionOf(executable);
    if (version?.includes("Agent Protocol: 5") === true) {
      return { name: "reference", executable, words: [] };
    }
    if (named) {
      const why = version === undefined ? "cannot be run" : "is not HashiCorp Serf";
      throw new ProgramError(`SERF_REFERENCE names ${named}, which ${why}`);
    }
  }
  if (process.env["CI"]) {
    throw new Error("CI needs HashiCorp Serf (Debian's package serf)");
  }
  console.warn("SKIPPED: no reference serf on this machine; install Debian's package serf");
  return undefined;
}

/**
 * Locates a test dependency on `PATH`.
 *
 * A missing binary causes a warning that tests are skipped, or an error if `CI` is set.
 *
 * @param name - the name of the executable.
 * @param debianPackage - the Debian package that provides the executable.
 */
export function programOnPath(name: string, debianPackage: string = name): string | undefined {
  const executable = onPath(name);
  if (executable !== undefined) return executable;
  if (process.env["CI"]) throw new Error(`CI needs ${name} (Debian's package ${debianPackage})`);
  console.warn(`SKIPPED: no ${name} on this machine; install Debian's package ${debianPackage}`);
  return undefined;
}

/** Returns the output of the `version` subcommand, or `undefined` if it fails. */
function versionOf(executable: string): string | undefined {
  try {
    const stdio = ["ignore", "pipe", "ignore"] as const;
    return execFileSync(executable, ["version"], { encoding: "utf8", stdio: [...stdio] });
  } catch {
    return undefined;
  }
}
