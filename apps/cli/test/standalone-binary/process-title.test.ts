import { describe, expect, it } from "vitest";
import { setProcessTitle, argvRange } from "../../src/standalone-binary/process-title.ts";

describe("argvRange", () => {
  it("handles a process name that contains spaces and parentheses", () => {
    const numbers = Array.from({ length: 50 }, (_, index) => String(index + 4));

    expect(argvRange(`42 (a) S b) S ${numbers.join(" ")}`)).toEqual({ start: 48n, byteCount: 1 });
  });
});

describe("setProcessTitle", () => {
  it("does nothing outside Bun", () => {
    expect(setProcessTitle("serf")).toBeUndefined();
  });
});
