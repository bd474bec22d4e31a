import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { literalPattern, NamePatterns } from "../../src/keys/name-patterns.ts";

describe("NamePatterns", () => {
  it.each([
    ["db-1", "db-1", true],
    ["db-1", "db-10", false],
    ["db.1", "db-1", false],
    ["*", "ip-10-0-1-185.eu-west-1.compute.internal", true],
    ["web-*", "web-", true],
    ["web-*", "old-web-1", false],
    ["*.eu-*.internal", "ip-10-0-1-185.eu-west-1.compute.internal", true],
    ["*-staging", "db-production", false],
    ["ab*ba", "aba", false],
    ["a*b*b", "ab", false],
    ["a**b", "ab", true],
    [String.raw`web-\*`, "web-1", false],
    [String.raw`web-\*`, "web-*", true],
    [String.raw`a\\*`, String.raw`a\b`, true],
    ["a\\", "a\\", true],
    ["", "a", false],
  ])("%j on %j is %s", (pattern, name, isMatch) => {
    expect(new NamePatterns([pattern]).matches(name)).toBe(isMatch);
  });

  it("matches a name's literal pattern with that name alone", async () => {
    const names = fc.string({ unit: fc.constantFrom("a", "*", "\\", ",", "\n"), maxLength: 3 });
    const isExact = (name: string, other: string): boolean => {
      const patterns = new NamePatterns([literalPattern(name)]);
      return patterns.matches(name) && patterns.matches(other) === (other === name);
    };

    await expect(
      fc.assert(fc.property(names, names, isExact), { seed: 1 }),
    ).resolves.toBeUndefined();
  });

  it("does not backtrack", () => {
    expect(new NamePatterns([`${"*a".repeat(100)}*b*`]).matches("a".repeat(1_000))).toBe(false);
  });
});
