import { describe, expect, it } from "vitest";
import { readStatus } from "../../../src/source/http/gateway-records.ts";

describe("gateway record parsing", () => {
  it.each([
    [{ ready: false, reason: "no seed answers", doubt: "" }, "no seed answers"],
    [{ ready: true, reason: "", doubt: "no seed answers" }, "no seed answers"],
    [{ ready: true, reason: "", doubt: "" }, ""],
    [{ ready: false, reason: "connection refused", list: { state: "complete" } }, ""],
  ])("reads why the member list may be incomplete: %j", (status, reason) => {
    expect(readStatus(status).doubt).toBe(reason);
  });
});
