import { describe, expect, it } from "vitest";
import { decodeKeyReport, encodeKeyReport } from "../../src/keys/key-storage-query.ts";

const hosts = (prefix: string): string[] =>
  Array.from({ length: 100 }, (_, index) => `${prefix}-${index}.zürich.example.com`);
const roundTrip = (failed: string[], left: string[]) =>
  decodeKeyReport(encodeKeyReport({ keys: "file", failed, left }, 900));

describe("a key report", () => {
  it("is the response of 0.7.0 if no member is absent", () => {
    const bytes = encodeKeyReport({ keys: "file", failed: [], left: [] }, 900);

    expect(new TextDecoder().decode(bytes)).toBe('{"keys":"file"}');
  });

  it("fits in its limit, whatever the names", () => {
    const report = { keys: "configured", failed: ['"\u0001', "db"], left: hosts("web") };

    for (let limit = 50; limit < 300; limit++)
      expect(encodeKeyReport(report, limit).length).toBeLessThanOrEqual(limit);
  });

  it("drops members that have left before it drops failed ones", () => {
    const { failed, left } = roundTrip(hosts("db"), hosts("web"));

    expect(failed.slice(0, 25)).toEqual(hosts("db").slice(0, 25));
    expect(left).toEqual([]);
  });

  it("skips a name that can never fit", () => {
    expect(roundTrip(["x".repeat(1_000), "db"], ["web"])).toEqual({
      keys: "file",
      failed: ["db"],
      left: ["web"],
    });
  });

  it.each(["", "null", "[]", '{"keys":1,"failed":"db","left":[1]}'])(
    "reads %j as empty",
    (text) => {
      const report = decodeKeyReport(new TextEncoder().encode(text));

      expect(report).toEqual({ keys: undefined, failed: [], left: [] });
    },
  );
});
