/** Locates test dependencies from conda-forge. See `../conda-forge*.yml` for installation. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { reportMissing } from "./index.ts";

/**
 * Returns the path of a binary from conda-forge. These binaries are kept off `PATH`, where their
 * Prometheus would clash with Debian's. If the binary is missing, this warns and returns
 * `undefined`, or throws in the full suite.
 */
export function condaProgram(
  name: "consul" | "node" | "nomad" | "prometheus" | "traefik" | "vault",
): string | undefined {
  const kind = name === "nomad" || name === "vault" ? "-nightly" : "";
  const executable = join(import.meta.dirname, `../../../.cache/conda${kind}/bin/${name}`);
  if (existsSync(executable)) return executable;
  reportMissing(`${name} in .cache/conda${kind} (see tools/e2e/conda-forge${kind}.yml)`);
  return undefined;
}

/** Flags that disable Traefik's update check and telemetry. */
export const quietTraefik: readonly string[] = [
  "--global.checkNewVersion=false",
  "--global.sendAnonymousUsage=false",
];

/** Settings that disable Consul's update check and service mesh, which no test needs. */
export const quietConsul = {
  disable_update_check: true,
  connect: { enabled: false },
} as const;
