/** The fuzz campaign of `npm test`: so many cases in all, a share for each door. */
import { expect } from "vitest";
import { allTargets, shareOf, type TargetName } from "../../src/fuzz/all-targets.ts";
import { runFuzzer } from "../../src/fuzz/fuzzer.ts";

/** `FUZZ_CASES=2000000` tries more. */
export const CASE_COUNT: number = Number(
  process.env["FUZZ_CASES"] ?? (process.env["CI"] ? 200_000 : 50_000),
);

/** The same as that of property tests: `PROPERTY_SEED=random` looks elsewhere. */
const wanted = process.env["PROPERTY_SEED"] ?? "20261126";
const SEED = wanted === "random" ? Date.now() : Number(wanted);

/** Puts a door's share of hostile input to it and finds nothing. */
export function findsNothingAt(name: TargetName): void {
  const { make, recorded } = allTargets[name];
  const caseCount = shareOf(name, CASE_COUNT);
  const findings = runFuzzer({ name, make, seeds: recorded(), caseCount, seed: SEED });
  expect(findings, `seed ${SEED}`).toEqual([]);
}
