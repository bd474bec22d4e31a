/** Reads and writes the saved benchmark results in `docs/internals/benchmarks`. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { FigureName } from "./metric-definitions.ts";
import { root } from "./update-docs.ts";

/**
 * A program or variant that the benchmarks compare:
 *
 * - `ours`: our agent with default settings.
 * - `tuned`: our agent with a short `coalesce_delay`.
 * - `one-file`: our agent as a standalone binary.
 * - `reference`: HashiCorp Serf.
 * - `consul`: Consul.
 * - `node`: a baseline Node.js script that only opens the same sockets as an agent.
 */
export type Subject = "ours" | "tuned" | "one-file" | "reference" | "consul" | "node";

/**
 * A group of measurements that run together. Each suite has a JSON file in
 * `docs/internals/benchmarks`.
 */
type Suite = "cluster" | "resources" | "detection" | "handlers" | "leaves" | "fault-injection";

export type AllResults = Readonly<Record<Suite, Results>>;

/** Samples, keyed by metric and then by subject. */
export type Values = Partial<Record<FigureName, Partial<Record<Subject, readonly number[]>>>>;

export interface Results {
  readonly commit: string;
  readonly date: string;
  readonly machine: string;
  /** CPU usage of other processes just before the run. */
  readonly busyPercent: number;
  /** The version of HashiCorp Serf. */
  readonly reference: string;
  /** The version of Consul, if it was measured. */
  readonly consul?: string;
  readonly values: Values;
}

/**
 * Reads the saved results of one suite.
 *
 * @throws {Error} if the file is missing or is not valid JSON.
 */
export function readResults(suite: Suite): Results {
  return JSON.parse(readFileSync(fileOf(suite), "utf8")) as Results;
}

export function readAllResults(): AllResults {
  return {
    cluster: readResults("cluster"),
    resources: readResults("resources"),
    detection: readResults("detection"),
    handlers: readResults("handlers"),
    leaves: readResults("leaves"),
    "fault-injection": readResults("fault-injection"),
  };
}

function fileOf(suite: Suite): string {
  return join(root, `docs/internals/benchmarks/${suite}.json`);
}

/** Saves the results as JSON, with each array of samples on one line. */
export function writeResults(suite: Suite, results: Results): void {
  const text = JSON.stringify(results, undefined, 1).replaceAll(
    /\[\s+([^[\]"]*?)\s+\]/g,
    (_, values: string) => `[${values.replaceAll(/\s+/g, " ")}]`,
  );
  writeFileSync(fileOf(suite), `${text}\n`);
}
