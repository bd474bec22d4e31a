import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { commandCodecs } from "../../../../src/rpc/commands/command.ts";
import { encodeValue } from "../../../../src/rpc/codec/rpc-values.ts";
import { StatsResponseCache } from "../../../../src/rpc/server/requests/stats-response-cache.ts";

describe("StatsResponseCache", () => {
  it("encodes equal statistics once", () => {
    const body = new StatsResponseCache();

    expect(body.encoded({ serf: { members: "2" } })).toBe(body.encoded({ serf: { members: "2" } }));
  });

  it("re-encodes after any change", async () => {
    const tags = fc.dictionary(fc.constantFrom("a", "b", "constructor"), fc.constantFrom("", "1"));
    const body = new StatsResponseCache();

    await fc.assert(
      fc.property(fc.dictionary(fc.constantFrom("serf", "tags"), tags), (stats) => {
        expect(body.encoded(stats)).toEqual(encodeValue(commandCodecs.stats.response, stats));
      }),
    );
  });
});
