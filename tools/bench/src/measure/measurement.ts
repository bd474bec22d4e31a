/** The interface that each cluster benchmark (a `Measurement`) implements. */
import type { Program } from "@x/test-support/programs";
import type { FigureName } from "../metric-definitions.ts";
import type { Subject } from "../results.ts";

/** The samples from one call to `measure`, keyed by metric. */
export type Figures = Partial<Record<FigureName, readonly number[]>>;

/**
 * The input to one call of `measure`: which agent variant (subject) to measure, and in which run.
 */
export interface Turn {
  readonly subject: Subject;
  readonly program: Program;
  /** Zero-based run index. */
  readonly run: number;
  /**
   * Shortens a trial run. With `--short`, it divides a count or duration by ten, and otherwise it
   * returns the amount unchanged.
   */
  readonly scaled: (amount: number) => number;
}

export interface Measurement {
  readonly name: string;
  /** How many times each agent variant in `subjects` is measured. */
  readonly runs: number;
  /** Estimated seconds to measure every subject once, on two idle cores. */
  readonly runSeconds: number;
  /** The agent variants to compare. Defaults to our npm package, our binary and HashiCorp Serf. */
  readonly subjects?: readonly Subject[];
  /**
   * Whether to measure all subjects at the same time, each in its own namespace. This suits
   * measurements that mostly wait.
   */
  readonly isConcurrent?: true;
  measure(turn: Turn): Promise<Figures>;
}

/**
 * How long a measurement waits for an agent to start listening, or to complete a batch of RPC
 * calls.
 */
export const waitTimeoutMs = 60_000;

export function subjectsOf({ subjects }: Measurement): readonly Subject[] {
  return subjects ?? ["ours", "one-file", "reference"];
}

export function wait(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
