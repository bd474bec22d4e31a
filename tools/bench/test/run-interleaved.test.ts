import { expect, it } from "vitest";
import { runInterleaved } from "../src/run-interleaved.ts";
import type { Measurement } from "../src/measure/measurement.ts";
import { measurements, secondsOf } from "../src/measurements.ts";

const program = { name: "ours", executable: "serf", words: [] } as const;
const programs = { ours: program, reference: program };

/** Its values are the numbers of its turns. */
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

it("changes the order of the programs in each run, and leaves out one that is missing", async () => {
  expect(await runInterleaved(counting([]), programs, false)).toEqual({
    start: { ours: [1, 4], reference: [2, 3] },
  });
});

it("repeats a failed turn once", async () => {
  expect(await runInterleaved(counting([2]), programs, false)).toEqual({
    start: { ours: [1, 5], reference: [3, 4] },
  });
  await expect(runInterleaved(counting([2, 3]), programs, false)).rejects.toThrow("port taken");
});

it("plans less than half an hour for everything", () => {
  expect(measurements.reduce((sum, each) => sum + secondsOf(each), 0)).toBeLessThan(30 * 60);
});
