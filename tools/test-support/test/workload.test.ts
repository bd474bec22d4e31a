import { afterEach, expect, it, vi } from "vitest";
import { runCount, workload } from "../src/index.mjs";

afterEach(() => void vi.unstubAllEnvs());

it("selects the full workload in CI", () => {
  vi.stubEnv("CI", "true");

  expect(workload({ local: [1], ci: [1, 2] })).toEqual([1, 2]);
  expect([5, 40, 5_000].map(runCount)).toEqual([5, 40, 5_000]);
});

it("selects the smaller workload elsewhere", () => {
  vi.stubEnv("CI", undefined);

  expect(workload({ local: [1], ci: [1, 2] })).toEqual([1]);
  expect([5, 40, 5_000].map(runCount)).toEqual([5, 10, 500]);
});
