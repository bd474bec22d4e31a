/** Runs the fuzzer in `npm test`, dividing a fixed number of cases among the targets. */
import { workload } from "@x/test-support";
import { expect } from "vitest";
import { allTargets, shareOf, type TargetName } from "../../src/fuzz/all-targets.ts";
import { runFuzzer } from "../../src/fuzz/fuzzer.ts";

/**
 * The total number of fuzz cases across all targets. Override it with the environment variable
 * `FUZZ_CASES`, for example `FUZZ_CASES=2000000`.
 */
export const CASE_COUNT: number = Number(
  process.env["FUZZ_CASES"] ?? workload({ local: 10_000, full: 200_000 }),
);

/**
 * The fuzzer's random seed, which comes from the same environment variable as the seed of the
 * property tests. Set `PROPERTY_SEED=random` to get new inputs.
 */
const seedSetting = process.env["PROPERTY_SEED"] ?? "20261126";
const SEED = seedSetting === "random" ? Date.now() : Number(seedSetting);

/** Fuzzes a target with its share of the cases, and asserts that there are no findings. */
export function findsNothingAt(name: TargetName): void {
  const { enlarge, make, recorded } = allTargets[name];
  const caseCount = shareOf(name, CASE_COUNT);
  const { findings } = runFuzzer({
    name,
    make,
    seeds: recorded(),
    caseCount,
    seed: SEED,
    enlarge,
    enlargeEvery: 500,
  });
  expect(findings, `seed ${SEED}`).toEqual([]);
}
