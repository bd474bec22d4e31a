import { afterEach, expect, it, vi } from "vitest";
import { runCount, workload } from "../src/index.ts";

afterEach(() => void vi.unstubAllEnvs());

it("selects the full workload with TEST_FULL=1", () => {
  vi.stubEnv("TEST_FULL", "1");

  expect(workload({ local: [1], full: [1, 2] })).toEqual([1, 2]);
  expect([5, 40, 5_000].map(runCount)).toEqual([5, 40, 5_000]);
});

it("selects the smaller workload elsewhere", () => {
  vi.stubEnv("TEST_FULL", undefined);
  vi.stubEnv("CI", "true");

  expect(workload({ local: [1], full: [1, 2] })).toEqual([1]);
  expect([5, 40, 5_000].map(runCount)).toEqual([5, 10, 500]);
});
