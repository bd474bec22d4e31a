import * as fc from "fast-check";
import { expect, it } from "vitest";
import { anchorTagFilters, hasListItem, withoutItemAnchors } from "../src/tag-filter.ts";

const anchored = (filter: string): string => anchorTagFilters({ tag: filter })["tag"] ?? "";

it.each([
  ["prod", ["prod", "dev,prod", "prod dev", "a;prod;b"], ["preprod", "prod-2", "alt-prod", ""]],
  ["web|db", ["web", "db", "lb,db"], ["webdb", "web2", "olddb"]],
  ["(web|db)-1", ["web-1", "db-1"], ["web-10"]],
  ["1.2", ["1.2"], ["1.20", "11.2"]],
  ["db,web", ["db,web", "lb,db,web"], ["db,web2"]],
])("lets %s match only a whole value or list item", (filter, selected, skipped) => {
  const expression = new RegExp(anchored(filter));

  expect([...selected, ...skipped].filter((value) => expression.test(value))).toEqual(selected);
});

it.each(["^pre", "prod$", ".*prod.*", "(?i)prod", "pro[d]", "a+", "a{2}", "\\d", ".", ",web,"])(
  "leaves the pattern %s unchanged",
  (filter) => expect(anchored(filter)).toBe(filter),
);

it.each(["prod)|(x", "pr)(od", "(prod", "prod)"])("leaves %s invalid", (filter) => {
  expect(anchored(filter)).toBe(filter);
});

it("rejects an empty filter", () => {
  expect(() => anchorTagFilters({ role: "web", env: "" })).toThrow(
    new RangeError(
      'the filter for the tag "env" is empty: give a value, or ^$ to select members without the tag',
    ),
  );
});

it("changes nothing in a second call", async () => {
  await fc.assert(
    fc.property(fc.string({ minLength: 1 }), (filter) => {
      expect(anchored(anchored(filter))).toBe(anchored(filter));
    }),
    { seed: 1 },
  );
});

it("matches a word without an engine exactly as its anchored form does", async () => {
  const unit = fc.constantFrom(..."ab ,;\n");
  const words = fc.stringMatching(/^[ab][ab ,;]{0,2}$/);
  await fc.assert(
    fc.property(words, fc.string({ unit, maxLength: 8 }), (word, value) => {
      expect(withoutItemAnchors(anchored(word))).toBe(word);
      expect(hasListItem(value, word)).toBe(new RegExp(anchored(word)).test(value));
    }),
    { seed: 1, numRuns: 2_000 },
  );
});
