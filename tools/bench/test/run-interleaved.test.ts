import { expect, it } from "vitest";
import { runInterleaved } from "../src/run-interleaved.ts";
import type { Measurement } from "../src/measure/measurement.ts";
import { secondsOf, suites } from "../src/measurements.ts";

const program = { name: "ours", executable: "serf", words: [] } as const;
const programs = { ours: program, reference: program };

/**
 * Creates a fake measurement whose result is the number of times that it has been called. The calls
 * whose numbers are listed in `failingTurns` (counted from 1) fail instead.
 */
function counting(failingTurns: readonly number[]): Measurement {
  let count = 0;
  return {
    name: "counting",
    runs: 2,
    runSeconds: 0,
    subjects: ["ours", "reference", "one-file"],
    measure() {
      count += 1;
      return failingTurns.includes(count)
        ? Promise.reject(new Error("port taken"))
        : Promise.resolve({ start: [count] });
    },
  };
}

it("reverses the subject order in each run, and skips subjects without a program", async () => {
  expect(await runInterleaved(counting([]), programs, false)).toEqual({
    start: { ours: [1, 4], reference: [2, 3] },
  });
});

it("retries a failed measurement once", async () => {
  expect(await runInterleaved(counting([2]), programs, false)).toEqual({
    start: { ours: [1, 5], reference: [3, 4] },
  });
  await expect(runInterleaved(counting([2, 3]), programs, false)).rejects.toThrow("port taken");
});

it("estimates less than 45 minutes for the whole suite", () => {
  expect(suites.cluster.reduce((sum, each) => sum + secondsOf(each), 0)).toBeLessThan(45 * 60);
});
