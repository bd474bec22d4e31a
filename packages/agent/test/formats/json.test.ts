import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { jsonText, sortedKeys } from "../../src/formats/json.ts";

describe("jsonText (CLI specification §4)", () => {
  it("indents by two spaces, and preserves null, nesting and empty objects", () => {
    expect(jsonText({ a: null, b: { c: [1, "x"], d: {} }, e: [] })).toBe(`{
  "a": null,
  "b": {
    "c": [
      1,
      "x"
    ],
    "d": {}
  },
  "e": []
}`);
  });

  it.each([
    ["<&>", '"\\u003c\\u0026\\u003e"'],
    ["\u2028\u2029", '"\\u2028\\u2029"'],
    ["日本 ñ 😀", '"日本 ñ 😀"'],
    ["\ud800x", '"\ufffdx"'],
    ['"\\\n\t\r', '"\\"\\\\\\n\\t\\r"'],
    ["\u0001", '"\\u0001"'],
  ])("escapes %j", (text, escaped) => {
    expect(jsonText(text)).toBe(escaped);
  });

  it("sorts the keys of a map", () => {
    expect(Object.keys(sortedKeys({ b: 1, a: 2, C: 3 }))).toEqual(["C", "a", "b"]);
  });

  it("round-trips any value through JSON.parse", async () => {
    const value = fc.jsonValue({ maxDepth: 3 });
    await fc.assert(
      fc.property(value, (written) => {
        const plain = JSON.parse(JSON.stringify(written)) as unknown;
        expect(JSON.parse(jsonText(written))).toEqual(plain);
      }),
    );
  });
});
