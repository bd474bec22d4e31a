import { describe, expect, it } from "vitest";
import { ServerLog } from "../../src/http/server-log.ts";

function openLog() {
  const clock = { nowMs: 0 };
  const lines: string[] = [];
  const log = new ServerLog({ onFault: (text) => void lines.push(text) }, () => clock.nowMs);
  return { clock, lines, log };
}

describe("ServerLog.warnIfNew", () => {
  it("logs a repeated text once a minute, without hiding other texts", () => {
    const { clock, lines, log } = openLog();

    for (; clock.nowMs < 59_000; clock.nowMs += 1_000) log.warnIfNew("rejections", "web");
    log.warnIfNew("rejections", "db");
    clock.nowMs = 60_000;
    log.warnIfNew("rejections", "web");

    expect(lines).toEqual(["HTTP: web", "HTTP: db", "HTTP: web"]);
  });

  it("has a rate limit of its own, and logs a suppressed text in the next minute", () => {
    const { clock, lines, log } = openLog();

    for (; clock.nowMs < 200; clock.nowMs += 1) log.warnIfNew("rejections", `web-${clock.nowMs}`);
    log.warn("another warning");
    clock.nowMs = 60_000;
    log.warnIfNew("rejections", "web-199");

    expect(lines.slice(10)).toEqual([
      "HTTP: another warning",
      "HTTP: 190 more rejections were not shown",
      "HTTP: web-199",
    ]);
  });
});
