import { expect, it } from "vitest";
import { BUSY_PERCENT_LIMIT, requireIdleMachine } from "../src/run-conditions.ts";
import { readAllResults } from "../src/results.ts";

it("refuses a busy machine", async () => {
  await expect(requireIdleMachine(async () => 50)).rejects.toThrow("use 50 % of the CPU");
});

it("tolerates a brief spike", async () => {
  const samples = [100, 1];

  expect(await requireIdleMachine(async () => samples.shift() ?? 100)).toBe(1);
});

it.each(Object.entries(readAllResults()))("has measured %s.json on an idle machine", (_, saved) => {
  expect(saved.busyPercent).toBeLessThanOrEqual(BUSY_PERCENT_LIMIT);
});
