import { expect, it } from "vitest";
import { truncatedList } from "../src/truncated-list.ts";

it.each([
  [[], ""],
  [["a", "b"], "a, b"],
  [["a", "b", "c"], "a, b and 1 more"],
])("lists %j as %j", (items, text) => {
  expect(truncatedList(items, 2)).toBe(text);
});

it("formats the listed items", () => {
  expect(truncatedList(["a", "b"], 1, (item) => `'${item}'`)).toBe("'a' and 1 more");
});
