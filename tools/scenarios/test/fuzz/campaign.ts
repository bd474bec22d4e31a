/** Runs the fuzzer in `npm test`, dividing a fixed number of cases among the targets. */
import { expect } from "vitest";
import { allTargets, shareOf, type TargetName } from "../../src/fuzz/all-targets.ts";
import { runFuzzer } from "../../src/fuzz/fuzzer.ts";

/** The total number of cases. Override it with `FUZZ_CASES`, for example 2000000. */
export const CASE_COUNT: number = Number(
  process.env["FUZZ_CASES"] ?? (process.env["CI"] ? 200_000 : 50_000),
);

/** The seed is shared with the property tests. Set `PROPERTY_SEED=random` for new inputs. */
const wanted = process.env["PROPERTY_SEED"] ?? "20261126";
const SEED = wanted === "random" ? Date.now() : Number(wanted);

/** Fuzzes a target with its share of the cases, and asserts that there are no findings. */
export function findsNothingAt(name: TargetName): void {
  const { make, recorded } = allTargets[name];
  const caseCount = shareOf(name, CASE_COUNT);
  const findings = runFuzzer({ name, make, seeds: recorded(), caseCount, seed: SEED });
  expect(findings, `seed ${SEED}`).toEqual([]);
}
