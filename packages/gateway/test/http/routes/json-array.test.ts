import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { jsonResponse } from "../../../src/http/request-response.ts";
import { serialiseArray } from "../../../src/http/routes/json-array.ts";
import { hostileTexts } from "../../support/members.ts";

describe("serialiseArray", () => {
  it("returns the same body as jsonResponse", async () => {
    const item = fc.record({ texts: fc.subarray([...hostileTexts, "\ud800", "\n]"]) });
    const property = fc.property(fc.array(item, { maxLength: 160, size: "max" }), async (items) => {
      const body = await serialiseArray(() => items.map((each) => () => each));

      expect(body.toString()).toBe(jsonResponse(items).body);
    });
    await fc.assert(property, { numRuns: runCount(30), examples: [[[]]] });
  });

  it("lets other work run, but builds one array at a time", async () => {
    const steps: string[] = [];
    const clock = vi.spyOn(performance, "now").mockImplementation(() => steps.length);
    onTestFinished(() => clock.mockRestore());
    const items = (name: string) => () => {
      setImmediate(() => steps.push("other"));
      return Array.from({ length: 500 }, () => () => [steps.push(name)]);
    };

    await Promise.all([serialiseArray(items("a")), serialiseArray(items("b"))]);

    expect(steps.filter((step, at) => step !== steps[at - 1]).join()).toBe("a,other,a,b,other,b");
  });

  it("continues with the next array after an error", async () => {
    const failing = serialiseArray(() => expect.fail("no list"));
    const next = serialiseArray(() => []);

    await expect(failing).rejects.toThrow("no list");
    expect(String(await next)).toBe("[]\n");
  });
});
