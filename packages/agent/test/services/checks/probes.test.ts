import { expect, it } from "vitest";
import { failedResult } from "../../../src/services/checks/probes.ts";

it.each([
  ["EMFILE", undefined],
  ["ENFILE", undefined],
  ["ECONNRESET", "critical"],
])("a check that fails with %s gets the state %s", (code, state) => {
  const probe = { kind: "script", script: "true" } as const;

  expect(failedResult(probe, "it failed", code).state).toBe(state);
});
