import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { estimateRe2Cost } from "../../src/queries/re2-cost.ts";
import { compileRe2, Re2Error } from "../../src/queries/re2-expression.ts";

describe("estimateRe2Cost", () => {
  it.each([
    ["", 0],
    ["web", 3],
    ["^web[0-9]+$", 20],
    ["web|db|cache", 12],
    ["a{1000}", 1001],
    ["a{1,1000}", 1001],
    ["a{2,}", 3],
    ["a{99999999}", 1001],
    ["a{,5}", 5],
    ["(?:ab){10}", 46],
    ["\\pL", 101],
    ["\\p{Greek}x", 102],
    ["\\w{10}", 21],
    ["[[:alpha:]]", 12],
    ["[]\\]a]", 13],
    ["[^\\pL]", 112],
    ["\\Qa{1000}\\E", 11],
    ["\\x{1F600}", 1],
    ["(?P<name>a)", 5],
  ])("estimates %j at %i units", (pattern, units) => {
    expect(estimateRe2Cost(pattern)).toBe(units);
  });

  it("multiplies nested repetitions", () => {
    expect(estimateRe2Cost("((a{10}){10}){10}")).toBeGreaterThan(1000);
    expect(estimateRe2Cost("(?:(?:a{1000}b){1000}c){1000}")).toBeGreaterThan(1e9);
  });

  it.each(["(?i)", "\\Q\\E", "*(?s)"])("detects a repetition after %s", (between) => {
    expect(estimateRe2Cost(`(?:${"a".repeat(900)})${between}{1000}`)).toBeGreaterThan(900_000);
  });

  it.each(["[B-\u{1E943}]", "[B-\\x{1E943}]", "[\\\\x{1E900}-\\x{1E943}]"])(
    "counts the characters of the range %s when case is ignored",
    (range) => {
      expect(() => compileRe2(`(?i)${range.repeat(40)}`)).toThrow("expression too large");
      expect(() => compileRe2(range.repeat(40))).not.toThrow();
    },
  );

  it("treats ordinary case-insensitive ranges as cheap", () => {
    expect(estimateRe2Cost("(?i)^web-[a-z0-9а-я]+$")).toBeLessThan(50);
  });

  it("returns an estimate for any string, even with invalid syntax", async () => {
    const text = fc.oneof(
      fc.string({ maxLength: 200 }),
      fc.string({
        unit: fc.constantFrom(..."ab\\[](){}?*+|^$.,:0123456789pPQEx-"),
        maxLength: 200,
      }),
    );
    await fc.assert(
      fc.property(text, (pattern) => {
        expect(estimateRe2Cost(pattern)).toBeGreaterThanOrEqual(0);
      }),
      { numRuns: runCount(1000) },
    );
  });

  it("is never far below the size of the compiled program", async () => {
    const atom = fc.constantFrom("a", ".", "[a-z]", "\\d", "\\pL", "(b)", "(?:c|d)", "\\Qx\\E");
    const part = fc
      .tuple(atom, fc.constantFrom("", "*", "+?", "{3}", "{2,9}", "{4,}"))
      .map(([each, repeat]) => each + repeat);
    const sequence = fc.array(part, { maxLength: 6 }).map((parts) => parts.join(""));
    const pattern = fc
      .tuple(sequence, sequence, fc.constantFrom("", "{5}", "*"))
      .map(([inner, rest, repeat]) => `(?:${inner})${repeat}|${rest}`);
    await fc.assert(
      fc.property(pattern, (each) => {
        const size = sizeOf(each);
        fc.pre(size !== undefined);

        // The compiled program may be up to three times the estimate, because each optional
        // repetition compiles to one extra instruction and each group to two. Another six
        // instructions are fixed overhead.
        expect(estimateRe2Cost(each) * 3 + 6).toBeGreaterThanOrEqual(size);
      }),
      { numRuns: runCount(500) },
    );
  });
});

function sizeOf(pattern: string): number | undefined {
  try {
    return compileRe2(pattern).programSize;
  } catch (error) {
    if (error instanceof Re2Error) return undefined;
    throw error;
  }
}
