import { describe, expect, it } from "vitest";
import { parseQuery } from "../../src/model/query-form.ts";

const parse = (filters: { nodes?: string; tag?: string }) =>
  parseQuery(
    { name: " restart ", payload: "", nodes: "", tag: "", ...filters },
    new Set(["web-1", "web-2"]),
  );

describe("parseQuery", () => {
  it.each([
    [{}, { nodes: [], tags: {} }],
    [
      { nodes: " web-1, web-2,", tag: " role =a=b" },
      { nodes: ["web-1", "web-2"], tags: { role: "a=b" } },
    ],
  ])("accepts the filters %j", (filters, query) => {
    expect(parse(filters)).toEqual({
      name: "restart",
      payload: "",
      timeoutMs: undefined,
      ...query,
    });
  });

  it.each(["web", "=web", " =web", "=", "role=", "role= "])("rejects the tag filter %j", (tag) => {
    expect(parse({ tag })).toEqual({
      error: "The tag filter must be key=regex, such as role=web.",
    });
  });

  it.each([
    [" , ", "contains no name"],
    ["web-1, web-3", "No member is named web-3."],
    ["web-1 web-2", "No member is named web-1 web-2."],
    ["a,b,c,d,e,f,g", "No member is named a, b, c, d, e or 2 more."],
  ])("rejects the name filter %j", (nodes, text) => {
    expect(parse({ nodes })).toEqual({ error: expect.stringContaining(text) });
  });
});
