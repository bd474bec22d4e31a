import { describe, expect, it } from "vitest";
import { EventFanout, EVENT_LINE_LIMIT, EVENT_WINDOW_MS } from "../../src/events/event-fanout.ts";
import { joinOf, member, query, userEvent } from "../support/members.ts";

describe("EventFanout (agent specification §4, §5)", () => {
  it("logs each event once, and delivers it to all current subscribers", () => {
    const lines: string[] = [];
    const heard: string[] = [];
    const events = new EventFanout((level, text) => lines.push(`[${level}] ${text()}`));
    const stop = events.subscribe((event) => heard.push(`a ${event.kind}`));
    events.subscribe((event) => heard.push(`b ${event.kind}`));

    events.handle(joinOf(member({ name: "x" })));
    stop();
    events.handle(userEvent("deploy"));
    events.handle(query("load", "", []));

    expect(lines).toEqual([
      "[INFO] Received event: member-join",
      "[INFO] Received event: user-event: deploy",
      "[INFO] Received event: query: load",
    ]);
    expect(heard).toEqual(["a member-join", "b member-join", "b user", "b query"]);
  });

  it("gives the log a line that no longer needs the event and its payload", () => {
    const texts: (() => string)[] = [];
    const { proxy, revoke } = Proxy.revocable(query("load", "large", []), {});

    new EventFanout((_, text) => texts.push(text)).handle(proxy);
    revoke();

    expect(texts.map((text) => text())).toEqual(["Received event: query: load"]);
  });

  it.each(["member-suspected", "suspicion-refuted"] as const)("logs %s only as DEBUG", (kind) => {
    const lines: string[] = [];
    const events = new EventFanout((level, text) => lines.push(`[${level}] ${text()}`));

    events.handle({ kind, members: [member({ name: "x" })] });

    expect(lines).toEqual([`[DEBUG] Received event: ${kind}`]);
  });

  it("neither delivers nor logs events after close()", () => {
    const lines: string[] = [];
    const heard: string[] = [];
    const events = new EventFanout((_, text) => lines.push(text()));
    events.subscribe((event) => heard.push(event.kind));

    events.close();
    events.handle(userEvent("late"));

    expect([lines, heard]).toEqual([[], []]);
  });

  it("escapes line breaks in an event's name", () => {
    const lines: string[] = [];
    const events = new EventFanout((_, text) => lines.push(text()));

    events.handle(userEvent("x\n2026/01/01 00:00:00 [INFO] agent: shutdown complete"));

    expect(lines[0]).not.toContain("\n");
  });

  it("truncates long names, and logs only a count of events above the rate limit", () => {
    const lines: string[] = [];
    let nowMs = 0;
    const events = new EventFanout(
      (_, text) => lines.push(text()),
      () => nowMs,
    );

    events.handle(userEvent("x".repeat(60_000)));
    for (let count = 0; count < EVENT_LINE_LIMIT + 9; count += 1) events.handle(userEvent("n"));
    events.handle(joinOf(member({ name: "x" })));
    nowMs = EVENT_WINDOW_MS;
    events.handle(userEvent("last"));

    expect(lines[0]).toBe(`Received event: user-event: ${"x".repeat(256)}… (60000 characters)`);
    expect(lines).toHaveLength(EVENT_LINE_LIMIT + 3);
    expect(lines.slice(-3)).toEqual([
      "Received event: member-join",
      "Received 10 more events and queries",
      "Received event: user-event: last",
    ]);
  });
});
