import { expect, it } from "vitest";
import { isInconclusive } from "../src/reread-config.ts";

it("does not let a missing file hide an invalid one in the same error", () => {
  const missing = new Error("no token", { cause: Object.assign(new Error(), { code: "ENOENT" }) });
  const invalid = new Error("not a certificate");

  expect(isInconclusive(new AggregateError([missing, missing]))).toBe(true);
  expect(isInconclusive(new AggregateError([missing, invalid]))).toBe(false);
});
