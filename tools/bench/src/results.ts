/** The measured values of one run of the benchmark, and their file. */
import { readFileSync, writeFileSync } from "node:fs";
import type { FigureName } from "./figures.ts";

/**
 * What is measured: our installed package, HashiCorp's program, our program as one file, or a Node
 * that only opens an agent's sockets.
 */
export type Subject = "ours" | "reference" | "one-file" | "node";

/** All values of each figure and subject. */
export type Values = Partial<Record<FigureName, Partial<Record<Subject, readonly number[]>>>>;

export interface Results {
  readonly commit: string;
  readonly date: string;
  readonly machine: string;
  /** The share of the processors that other programs used just before the run. */
  readonly busyPercent: number;
  /** The version of HashiCorp's program, as `referenceVersion` gives it. */
  readonly reference: string;
  readonly values: Values;
}

/** @throws {Error} if the file is missing or is not valid JSON. */
export function readResults(file: string): Results {
  return JSON.parse(readFileSync(file, "utf8")) as Results;
}

/** Writes each list of values on one line. */
export function writeResults(file: string, results: Results): void {
  const text = JSON.stringify(results, undefined, 1).replaceAll(
    /\[\s+([^[\]"]*?)\s+\]/g,
    (_, values: string) => `[${values.replaceAll(/\s+/g, " ")}]`,
  );
  writeFileSync(file, `${text}\n`);
}
