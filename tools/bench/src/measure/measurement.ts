/** The interface of a measurement. */
import type { Program } from "../../../interop/src/programs.ts";
import type { FigureName } from "../metric-definitions.ts";
import type { Subject } from "../results.ts";

/** The samples from one call to `measure`, keyed by metric. */
export type Figures = Partial<Record<FigureName, readonly number[]>>;

/** Parameters for measuring one subject in one run. */
export interface Turn {
  readonly subject: Subject;
  readonly program: Program;
  /** Zero-based run index. */
  readonly run: number;
  /** Divides a count or duration by ten with `--short`, and otherwise returns it unchanged. */
  readonly scaled: (amount: number) => number;
}

export interface Measurement {
  readonly name: string;
  /** Number of times that each subject is measured. */
  readonly runs: number;
  /** Estimated duration of one run of all subjects, on two idle cores. */
  readonly runSeconds: number;
  /** Defaults to our npm package and HashiCorp Serf. */
  readonly subjects?: readonly Subject[];
  measure(turn: Turn): Promise<Figures>;
}

/** Timeout for each step of a measurement. */
export const waitTimeoutMs = 60_000;

export function wait(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
