import { describe, expect, it } from "vitest";
import { readActivity, readStatus } from "../../../src/source/http/gateway-records.ts";

describe("gateway record parsing", () => {
  it.each(["member-suspected", "suspicion-refuted", "member-partition", "member-partition-healed"])(
    "reads %s as a member event",
    (event) => {
      const time = "2026-01-02T03:04:05.000Z";

      expect(readActivity({ event, time, members: [{ name: "a" }, { name: "b" }] }, 0)).toEqual(
        expect.objectContaining({ kind: event, atMs: Date.parse(time), names: ["a", "b"] }),
      );
    },
  );

  it.each([
    [{ ready: false, reason: "no seed answers", doubt: "" }, "no seed answers"],
    [{ ready: true, reason: "", doubt: "no seed answers" }, "no seed answers"],
    [{ ready: true, reason: "", doubt: "" }, ""],
  ])("reads why the member list may be incomplete: %j", (status, reason) => {
    expect(readStatus(status).doubt).toBe(reason);
  });

  it("ignores unknown kinds of event", () => {
    expect(readActivity({ event: "member-promoted", members: [] }, 0)).toBeUndefined();
  });
});
