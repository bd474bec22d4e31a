/**
 * Gives hostile inputs to a door, and checks that it does not throw, take too long or use too much memory.
 *
 * There is a new door after every `CASES_A_LIFE` inputs; these inputs are one *life* of a door. A life can
 * be repeated from its number. If a case seems slow or large, its life is repeated up to this case, and the
 * case is measured again. So a busy machine or the garbage collector do not cause false findings.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { SeededRandom } from "@x/simulator";
import type { FuzzTarget } from "./fuzz-target.ts";
import { hostileBytes } from "./input-mutator.ts";

/** The processor time that one case may take, and the memory that it may keep. */
export const CASE_LIMITS = { ms: 50, bytes: 64 * 1_048_576 } as const;

const CASES_PER_INSTANCE = 2_000;
/** How often a slow or large case is measured again. If one result is good, the case is good. */
const MEASUREMENTS = 4;
const FINDING_LIMIT = 10;

/** A case that threw, was too slow or used too much memory. */
export interface Finding {
  readonly what: string;
  /** How many inputs the same door had before. */
  readonly precedingCount: number;
  /** The input, in hexadecimal. */
  readonly hex: string;
}

/** A door, and its inputs. */
export interface FuzzPlan {
  readonly name: string;
  /** Creates a new door. */
  readonly make: () => FuzzTarget;
  /** Recorded inputs, which are changed at random. */
  readonly seeds: readonly Uint8Array[];
  readonly caseCount: number;
  readonly seed: number;
  readonly limits?: { readonly ms: number; readonly bytes: number };
}

/** @returns the findings, at most ten. */
export function runFuzzer(plan: FuzzPlan): readonly Finding[] {
  const { caseCount, limits = CASE_LIMITS, make, name, seed, seeds } = plan;
  const findings: Finding[] = [];
  for (let first = 0; first < caseCount; first += CASES_PER_INSTANCE) {
    const randomOfLife = (): SeededRandom => new SeededRandom(seed).fork(name).fork(first);
    const random = randomOfLife();
    let door = make();
    for (let index = 0; index < Math.min(CASES_PER_INSTANCE, caseCount - first); index += 1) {
      const bytes = hostileBytes(seeds, random);
      let what = violationOf(door, bytes, random, limits);
      // After an error the door may be unusable.
      if (what?.startsWith("threw") === true) door = make();
      else if (what !== undefined) what = measuredAgain(plan, randomOfLife, index);
      if (what === undefined) continue;
      findings.push({ what, precedingCount: index, hex: Buffer.from(bytes).toString("hex") });
      if (findings.length === FINDING_LIMIT) return findings;
    }
  }
  return findings;
}

/** Repeats a life up to one case, and measures only that case. */
function measuredAgain(
  { limits = CASE_LIMITS, make, seeds }: FuzzPlan,
  randomOfLife: () => SeededRandom,
  caseIndex: number,
): string | undefined {
  let what: string | undefined;
  for (let count = 0; count < MEASUREMENTS; count += 1) {
    const door = make();
    const random = randomOfLife();
    for (let index = 0; index < caseIndex; index += 1) door(hostileBytes(seeds, random), random);
    what = violationOf(door, hostileBytes(seeds, random), random, limits, collectGarbage);
    if (what === undefined) return undefined;
  }
  return what;
}

/**
 * Gives one input to a door.
 *
 * @param settle - called before memory is measured.
 * @returns what went wrong, or `undefined`.
 */
export function violationOf(
  door: FuzzTarget,
  bytes: Uint8Array,
  random: SeededRandom,
  limits: { readonly ms: number; readonly bytes: number } = CASE_LIMITS,
  settle: () => void = () => {},
): string | undefined {
  settle();
  const beforeBytes = heldBytes();
  const before = process.cpuUsage();
  try {
    door(bytes, random);
  } catch (error) {
    return `threw ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`;
  }
  // Measure processor time, because other programs may run at the same time.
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
  // Collect garbage twice: some memory is counted as free only at the second time.
  collect();
  collect();
}
