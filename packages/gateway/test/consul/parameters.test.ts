import { describe, expect, it } from "vitest";
import { readWait } from "../../src/consul/parameters.ts";

const waitMs = (query: string): number => readWait(new URLSearchParams(query)).waitMs;

describe("a blocking query", () => {
  it.each(["index=5", "index=5&wait=0s"])("ends within a firewall's idle minute: %s", (query) => {
    expect(waitMs(query)).toBe(50_000);
  });

  it("respects an explicit wait of up to ten minutes", () => {
    expect([waitMs("index=5&wait=5m"), waitMs("index=5&wait=1h")]).toEqual([300_000, 600_000]);
  });
});
