/** `pnpm sim fuzz`: runs the fuzzer with more cases than `npm test` does. */
import { stderr, stdout } from "node:process";
import { readArguments } from "../arguments.ts";
import { UsageError } from "../scenario.ts";
import { targetNames, allTargets, shareOf } from "./all-targets.ts";
import { runFuzzer } from "./fuzzer.ts";

const DEFAULT_CASES = 1_000_000;
/** At this rate, enlarged inputs take most of the time. */
const DEFAULT_ENLARGE_EVERY = 50;

/**
 * Runs `pnpm sim fuzz`. Returns the exit code: 1 if any input caused an exception or exceeded a
 * resource limit, and otherwise 0.
 */
export function fuzzCommand(args: readonly string[]): number {
  const { numbers, words } = readArguments(args, ["cases", "seconds", "enlarge", "seed"]);
  const unknown = words.filter((word) => !targetNames.some((name) => name === word));
  if (unknown.length > 0) {
    throw new UsageError(
      `${unknown.join(", ")}: unknown fuzz target. Choose from ${targetNames.join(", ")}`,
    );
  }
  const targets = targetNames.filter((name) => words.length === 0 || words.includes(name));
  const percentOfAll = targets.reduce((sum, name) => sum + allTargets[name].percent, 0);
  const totalMs = (numbers["seconds"] ?? Infinity) * 1_000;
  const cases = numbers["cases"] ?? (totalMs === Infinity ? DEFAULT_CASES : Infinity);
  const casesForAll = (cases * 100) / percentOfAll;
  let findingCount = 0;
  for (const name of targets) {
    const { enlarge, make, percent, recorded } = allTargets[name];
    const seeds = recorded();
    const startMs = performance.now();
    const { caseCount, findings } = runFuzzer({
      name,
      make,
      seeds,
      enlarge,
      enlargeEvery: numbers["enlarge"] ?? DEFAULT_ENLARGE_EVERY,
      caseCount: shareOf(name, casesForAll),
      durationMs: (totalMs * percent) / percentOfAll,
      seed: numbers["seed"] ?? 1,
    });
    const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
    stdout.write(
      `${name}: ${caseCount} cases from ${seeds.length} recorded inputs, ${findings.length} findings, ${seconds} s\n`,
    );
    findingCount += findings.length;
    for (const { hex, precedingCount, what } of findings) {
      stderr.write(`  ${what}\n  after ${precedingCount} other inputs; input: ${hex}\n`);
    }
  }
  return findingCount === 0 ? 0 : 1;
}
