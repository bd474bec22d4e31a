import { describe, expect, it } from "vitest";
import { isValidFilter, matchesFilter, parseEventFilters } from "../../src/formats/event-filter.ts";

describe("isValidFilter", () => {
  it.each([
    ["member-join", true],
    ["user", true],
    ["user:x", true],
    ["query:", true],
    ["*", true],
    ["User", false],
    ["member", false],
    ["Query", false],
    [" user", false],
  ])("judges %j", (text, valid) => {
    expect(parseEventFilters(text).every(isValidFilter)).toBe(valid);
  });
});

describe("matchesFilter", () => {
  it.each([
    ["*", "member-join", "", true],
    ["", "query", "x", true],
    ["member-join", "member-join", "", true],
    ["member-join", "member-leave", "", false],
    ["user", "user", "deploy", true],
    ["user:deploy", "user", "deploy", true],
    ["user:deploy", "user", "restart", false],
    ["user:deploy", "query", "deploy", false],
    ["user:", "user", "any", true],
    ["query:load", "query", "load", true],
  ])("lets filter %j pass %s %s: %s", (filter, event, name, passes) => {
    expect(parseEventFilters(filter).some((item) => matchesFilter(item, event, name))).toBe(passes);
  });
});
