/** Measures the throughput of query filter matching. */
import { test } from "vitest";
import { QueryFilterMatcher } from "../src/queries/query-filter.ts";
import { encodeFilters } from "../src/wire/filter-codec.ts";

const filters = encodeFilters({
  nodes: ["a", "b", "c"],
  tags: { role: "^web[0-9]+$", dc: "east" },
});
const hostile = encodeFilters({ tags: { role: "(.*a){20}b" } });
const tags = { role: "web17", dc: "far-east" };
const longTags = { role: "a".repeat(500) };

test("filters, decisions per second", async ({ bench }) => {
  const matcher = new QueryFilterMatcher();

  await bench("a typical query, cached expressions", () => {
    matcher.matches(filters, "b", tags);
  }).run();
  await bench("a typical query, uncached expressions", () => {
    new QueryFilterMatcher().matches(filters, "b", tags);
  }).run();
  await bench("a hostile expression against a long tag", () => {
    new QueryFilterMatcher().matches(hostile, "b", longTags);
  }).run();
});
