/** Saves results to a file, so that an interrupted benchmark can resume. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { FaultFigures } from "./cluster.ts";

/** The result of injecting one fault into one cluster. */
export interface Measured {
  /** The kind of cluster: `ours`, `reference` (HashiCorp Serf) or `mixed` (both). */
  readonly cluster: string;
  /** The name of the fault. */
  readonly fault: string;
  /** The date of the measurement, as `YYYY-MM-DD` in UTC. */
  readonly date: string;
  readonly figures: FaultFigures;
}

export interface FaultResults {
  readonly machine: string;
  readonly memberCount: number;
  readonly measured: readonly Measured[];
}

/**
 * Reads saved results, or returns `undefined` if there is no file.
 *
 * @throws {SyntaxError} if the file contains invalid JSON.
 */
export function readResults(file: string | undefined): FaultResults | undefined {
  if (file === undefined || !existsSync(file)) return undefined;
  return JSON.parse(readFileSync(file, "utf8")) as FaultResults;
}

export function writeResults(file: string, results: FaultResults): void {
  const short = (_: string, value: unknown): unknown =>
    typeof value === "number" ? Number(value.toPrecision(4)) : value;
  writeFileSync(file, `${JSON.stringify(results, short, 2)}\n`);
}

/** Counts the saved measurements of the given fault in the given kind of cluster. */
export function countOf(results: FaultResults, cluster: string, fault: string): number {
  return results.measured.filter((one) => one.cluster === cluster && one.fault === fault).length;
}
