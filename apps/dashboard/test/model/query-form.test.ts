import { describe, expect, it } from "vitest";
import { parseQuery, type QueryForm } from "../../src/model/query-form.ts";

const parse = (filters: Partial<QueryForm>) =>
  parseQuery(
    { name: " restart ", payload: "", nodes: "", tag: "", timeout: "", ...filters },
    new Set(["web-1", "web-2"]),
  );

describe("parseQuery", () => {
  it.each([
    [{}, { nodes: [], tags: {} }],
    [
      { nodes: " web-1, web-2,", tag: " role =a=b" },
      { nodes: ["web-1", "web-2"], tags: { role: "^(?:a=b)$" } },
    ],
  ])("accepts the filters %j", (filters, query) => {
    expect(parse(filters)).toEqual({
      name: "restart",
      payload: "",
      timeoutMs: undefined,
      ...query,
    });
  });

  it.each([
    ["role=web", ["web"]],
    ["role=web|db", ["web", "db"]],
    ["role=web.*", ["web", "webcache"]],
    ["role=^web$", ["web"]],
  ])("matches whole values with the tag filter %s", (tag, expected) => {
    const query = parse({ tag });
    const expression = new RegExp("tags" in query ? (query.tags["role"] ?? "") : "");

    const roles = ["web", "webcache", "old-web", "db", "mongodb"];
    expect(roles.filter((role) => expression.test(role))).toEqual(expected);
  });

  it.each([
    [" 10 ", 10_000],
    ["0.5", 500],
    ["1m30s", 90_000],
  ])("accepts the timeout %j", (timeout, timeoutMs) => {
    expect(parse({ timeout })).toMatchObject({ timeoutMs });
  });

  it.each(["0", "-1s", "1ns", "soon", "1.2.3", "9".repeat(30)])(
    "rejects the timeout %j",
    (timeout) => {
      expect(parse({ timeout })).toEqual({ error: expect.stringContaining(`got "${timeout}"`) });
    },
  );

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
