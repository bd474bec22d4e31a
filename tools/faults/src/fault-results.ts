/** Saves results to a file, so that an interrupted benchmark can resume. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { FaultFigures } from "./cluster.ts";

/** One fault in one cluster. */
export interface Measured {
  /** Which cluster: `ours`, `reference` or `mixed`. */
  readonly cluster: string;
  /** The name of the fault. */
  readonly fault: string;
  /** Date in UTC. */
  readonly date: string;
  readonly figures: FaultFigures;
}

export interface FaultResults {
  readonly machine: string;
  readonly memberCount: number;
  readonly measured: readonly Measured[];
}

/** Reads saved results, if the file exists. @throws {SyntaxError} if it contains invalid JSON. */
export function readResults(file: string | undefined): FaultResults | undefined {
  if (file === undefined || !existsSync(file)) return undefined;
  return JSON.parse(readFileSync(file, "utf8")) as FaultResults;
}

export function writeResults(file: string, results: FaultResults): void {
  const short = (_: string, value: unknown): unknown =>
    typeof value === "number" ? Number(value.toPrecision(4)) : value;
  writeFileSync(file, `${JSON.stringify(results, short, 2)}\n`);
}

/** How often this fault was measured in this cluster. */
export function countOf(results: FaultResults, cluster: string, fault: string): number {
  return results.measured.filter((one) => one.cluster === cluster && one.fault === fault).length;
}
