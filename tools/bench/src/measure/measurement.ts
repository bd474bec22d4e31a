/** The interface of a measurement. */
import type { Program } from "../../../interop/src/programs.ts";
import type { FigureName } from "../metric-definitions.ts";
import type { Subject } from "../results.ts";

/** The values of one turn. */
export type Figures = Partial<Record<FigureName, readonly number[]>>;

/** One program's turn in one run of a measurement. */
export interface Turn {
  readonly subject: Subject;
  readonly program: Program;
  /** Counts from 0. */
  readonly run: number;
  /** Returns a count or a duration as it is, or a tenth of it in a short trial. */
  readonly scaled: (amount: number) => number;
}

export interface Measurement {
  readonly name: string;
  /** How many turns each program gets. */
  readonly runs: number;
  /** About how long the turns of one run take together, on two quiet cores. */
  readonly runSeconds: number;
  /** By default our installed package and HashiCorp's program. */
  readonly subjects?: readonly Subject[];
  measure(turn: Turn): Promise<Figures>;
}

/** Time limit for every step of a measurement. */
export const waitTimeoutMs = 60_000;

export function wait(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
