/**
 * A mutation fuzzer that reports exceptions and excessive CPU or memory use.
 *
 * Each batch of `CASES_PER_INSTANCE` inputs gets a fresh target and is reproducible. When a case
 * exceeds a limit, the fuzzer replays its batch and measures the case again, so that machine load
 * and garbage collection do not cause false findings.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { SeededRandom } from "@x/simulator";
import type { FuzzTarget } from "./fuzz-target.ts";
import { hostileBytes } from "./input-mutator.ts";

/** The maximum CPU time and retained memory per case. */
export const CASE_LIMITS = { ms: 50, bytes: 64 * 1_048_576 } as const;

const CASES_PER_INSTANCE = 2_000;
/**
 * How many times a case that exceeded a resource limit is measured again. The case is reported only
 * if it exceeds a limit every time.
 */
const MEASUREMENTS = 4;
const FINDING_LIMIT = 10;

/** A case that threw, was too slow or used too much memory. */
export interface Finding {
  readonly what: string;
  /**
   * The number of inputs that preceded this input in its batch. All inputs of a batch go to the
   * same target instance, so they may have affected its state.
   */
  readonly precedingCount: number;
  /** The input, in hexadecimal. */
  readonly hex: string;
}

/** The configuration for fuzzing one target. */
export interface FuzzPlan {
  readonly name: string;
  /** Creates a fresh instance of the target. */
  readonly make: () => FuzzTarget;
  /** The seed corpus to mutate. */
  readonly seeds: readonly Uint8Array[];
  readonly caseCount: number;
  readonly seed: number;
  readonly limits?: { readonly ms: number; readonly bytes: number };
}

/** Fuzzes one target and returns the findings. It stops early after ten findings. */
export function runFuzzer(plan: FuzzPlan): readonly Finding[] {
  const { caseCount, limits = CASE_LIMITS, make, name, seed, seeds } = plan;
  const findings: Finding[] = [];
  for (let first = 0; first < caseCount; first += CASES_PER_INSTANCE) {
    const createBatchRandom = (): SeededRandom => new SeededRandom(seed).fork(name).fork(first);
    const random = createBatchRandom();
    let target = make();
    for (let index = 0; index < Math.min(CASES_PER_INSTANCE, caseCount - first); index += 1) {
      const bytes = hostileBytes(seeds, random);
      let what = violationOf(target, bytes, random, limits);
      // Replace the target after an exception, which may have corrupted its state.
      if (what?.startsWith("threw") === true) target = make();
      else if (what !== undefined) what = remeasure(plan, createBatchRandom, index);
      if (what === undefined) continue;
      findings.push({ what, precedingCount: index, hex: Buffer.from(bytes).toString("hex") });
      if (findings.length === FINDING_LIMIT) return findings;
    }
  }
  return findings;
}

/**
 * Measures one case again on a fresh target, after replaying the earlier inputs of its batch.
 * Returns the violation only if it occurs in each of the repeated measurements.
 */
function remeasure(
  { limits = CASE_LIMITS, make, seeds }: FuzzPlan,
  createBatchRandom: () => SeededRandom,
  caseIndex: number,
): string | undefined {
  let what: string | undefined;
  for (let count = 0; count < MEASUREMENTS; count += 1) {
    const target = make();
    const random = createBatchRandom();
    for (let index = 0; index < caseIndex; index += 1) target(hostileBytes(seeds, random), random);
    what = violationOf(target, hostileBytes(seeds, random), random, limits, collectGarbage);
    if (what === undefined) return undefined;
  }
  return what;
}

/**
 * Runs a target on one input, and checks the resource limits.
 *
 * @param settle - called before each memory measurement, for example to force garbage collection.
 * @returns what went wrong, or `undefined`.
 */
export function violationOf(
  target: FuzzTarget,
  bytes: Uint8Array,
  random: SeededRandom,
  limits: { readonly ms: number; readonly bytes: number } = CASE_LIMITS,
  settle: () => void = () => {},
): string | undefined {
  settle();
  const beforeBytes = heldBytes();
  const before = process.cpuUsage();
  try {
    target(bytes, random);
  } catch (error) {
    return `threw ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`;
  }
  // Measure CPU time, because wall-clock time depends on the machine's load.
  const { system, user } = process.cpuUsage(before);
  const ms = (user + system) / 1_000;
  if (ms > limits.ms) return `took ${ms.toFixed(0)} ms`;
  settle();
  const held = heldBytes() - beforeBytes;
  return held > limits.bytes ? `holds ${held} bytes` : undefined;
}

function heldBytes(): number {
  const { external_memory: outside, used_heap_size: inside } = getHeapStatistics();
  return inside + outside;
}

let collect: (() => void) | undefined;

function collectGarbage(): void {
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as () => void;
  }
  // Some memory is only reported as free after a second collection.
  collect();
  collect();
}
