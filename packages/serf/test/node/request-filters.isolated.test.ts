import { describe, expect, it } from "vitest";
import {
  createCpuBudget,
  REQUEST_EXPRESSION_LIMIT,
  RequestFilters,
} from "../../src/node/request-filters.ts";

describe("RequestFilters", () => {
  it("rejects expressions whose combined size exceeds the limit", () => {
    const filters = new RequestFilters(createCpuBudget());
    const large = "a{1000}".repeat(6);

    expect(filters.compile(large)("a")).toBe(false);
    expect(() => filters.compile(large)).toThrow("expressions is too large");
  });

  it("limits the number of expressions", () => {
    const filters = new RequestFilters(createCpuBudget());
    for (let count = 0; count < REQUEST_EXPRESSION_LIMIT; count += 1) filters.compile("");

    expect(() => filters.compile("")).toThrow("more than 256 expressions");
  });

  it("matches an alternation of fifty host names against 5,000 members", () => {
    const name = (index: number): string => `ip-10-0-${index}.eu-west-1.compute.internal`;
    const wanted = Array.from({ length: 50 }, (_, index) => name(index * 100)).join("|");
    const matches = new RequestFilters(createCpuBudget()).compile(`^(${wanted})$`, {
      bytesLimit: 4096,
    });

    const found = Array.from({ length: 5_000 }, (_, index) => name(index)).filter(matches);

    expect(found).toHaveLength(50);
  });

  it("shares one CPU budget among expensive requests, and still serves cheap requests", () => {
    let nowMs = 0;
    const allowance = createCpuBudget();
    const request = (pattern: string): boolean =>
      new RequestFilters(allowance, nowMs).compile(pattern)("web-1");
    const expensive = "a{1000}".repeat(9);

    expect(() => Array.from({ length: 32 }, () => request(expensive))).toThrow("too much CPU time");
    expect(request("^web-[0-9]+$")).toBe(true);
    nowMs += 1_000;
    expect(request(expensive)).toBe(false);
  });

  it("stops matching when the CPU budget is exhausted", () => {
    const matches = new RequestFilters(createCpuBudget()).compile("0[01]{400}[^01]");
    const value = (index: number): string => (BigInt(index + 3) ** 400n).toString(2).slice(0, 500);

    expect(() => {
      for (let index = 0; index < 100_000; index += 1) matches(value(index));
    }).toThrow("too much CPU time");
  });
});
