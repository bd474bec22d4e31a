/** Runs a measurement, alternating between the programs under comparison. */
import type { Program } from "@x/test-support/programs";
import type { FigureName } from "./metric-definitions.ts";
import { type Measurement, subjectsOf } from "./measure/measurement.ts";
import type { Subject, Values } from "./results.ts";

/** The program to run for each subject. Subjects without an entry are skipped. */
export type Programs = Readonly<Partial<Record<Subject, Program>>>;

/**
 * Performs all runs of a measurement, and returns the samples of every program.
 *
 * @param isShort - whether to do only a smoke test: a single run at a tenth of the normal size.
 * @throws {Error} if a measurement fails and its retry also fails.
 */
export async function runInterleaved(
  measurement: Measurement,
  programs: Programs,
  isShort: boolean,
): Promise<Values> {
  const subjects = subjectsOf(measurement);
  const scaled = (amount: number): number => (isShort ? Math.ceil(amount / 10) : amount);
  const values: Values = {};
  for (let run = 0; run < (isShort ? 1 : measurement.runs); run += 1) {
    // Reverse the order in alternate runs, so that gradual changes in the machine's speed affect
    // all programs equally.
    for (const subject of run % 2 === 0 ? subjects : subjects.toReversed()) {
      const program = programs[subject];
      if (program === undefined) continue;
      const turn = { subject, program, run, scaled };
      const figures = await measurement.measure(turn).catch((error: unknown) => {
        process.stderr.write(`${measurement.name}, ${subject}, is tried again: ${String(error)}\n`);
        return measurement.measure(turn);
      });
      for (const [name, measured] of Object.entries(figures)) {
        const row = (values[name as FigureName] ??= {});
        const rounded = measured.map((value) => Number(value.toPrecision(5)));
        row[subject] = [...(row[subject] ?? []), ...rounded];
      }
    }
  }
  return values;
}
