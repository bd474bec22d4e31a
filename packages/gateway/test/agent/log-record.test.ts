import { describe, expect, it } from "vitest";
import { logRecord } from "../../src/agent/log-record.ts";

describe("logRecord", () => {
  it("takes the timestamp from the log line", () => {
    const line = "2026/12/18 15:32:12 [INFO] serf: EventMemberFailed: b 127.0.0.1";

    expect(logRecord(line).fields).toEqual({
      time: new Date(2026, 11, 18, 15, 32, 12).toISOString(),
      line,
    });
  });

  it("leaves the time out of lines that have none", () => {
    expect(logRecord("==> Log data").fields).toEqual({ line: "==> Log data" });
  });
});
