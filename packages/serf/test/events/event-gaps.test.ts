import { describe, expect, it } from "vitest";
import { GAP_LIMIT } from "../../src/events/event-gaps.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";
import { SerfParts } from "../support/serf-parts.ts";

function eventAt(time: number, name: string = String(time)): UserEventMessage {
  return {
    kind: "user-event",
    lamportTime: BigInt(time),
    name,
    payload: undefined,
    coalesce: false,
  };
}

/** A member that has joined a cluster without events. */
function joined(): SerfParts {
  const parts = new SerfParts().joined("a");
  parts.userEvents.merge([], 1n, parts.nowMs);
  parts.events.length = 0;
  return parts;
}

/** Events with these times arrive by gossip, 100 ms apart. */
function after(times: readonly number[], parts: SerfParts = joined()): SerfParts {
  for (const time of times) parts.receive(eventAt(time)).advance(100);
  return parts;
}

const delivered = (parts: SerfParts): string => parts.story().join(" ").replaceAll("user ", "");

describe("gaps in the times of events", () => {
  it.each([
    ["no gap", [1, 2, 2, 3], 0],
    ["a gap that gossip fills", [1, 5, 3, 2, 4], 0],
    ["a gap that stays", [1, 3, 4], 1],
    ["a second gap while the first one is watched", [1, 3, 5, 2], 1],
    ["a gap far longer than the window", [1, 1_000_000], 1],
  ])("%s: %j asks for %i exchanges of state", (_what, times, count) => {
    const parts = after(times);

    expect(parts.advance(4_000).swim.repairs).toHaveLength(count);
    expect(parts.advance(100_000).swim.repairs).toHaveLength(count);
    expect(parts.context.timers.size).toBe(0);
  });

  it("do not count before the first time that this member wants to hear", () => {
    const parts = joined();
    parts.userEvents.raiseMinimumTime(10n);

    expect(delivered(after([10, 11], parts))).toBe("10 11");
    expect(parts.advance(60_000).swim.repairs).toEqual([]);
  });

  it("are no loss if only a clock has jumped, as when a member restarts from its snapshot", () => {
    const parts = after([1]);
    parts.userEvents.merge([], 500n, parts.nowMs);

    expect(after([500], parts).advance(60_000).reported("events-lost")).toEqual([]);
  });

  it("are a loss if the events of another member begin where the gap ends", () => {
    const parts = after([1, 900]);
    const slots = [898, 899].map((time) => ({
      lamportTime: BigInt(time),
      events: [eventAt(time)],
    }));

    parts.userEvents.merge(slots, 901n, parts.nowMs);

    expect(parts.advance(5_000).reported("events-lost")).toEqual([]);
    expect(parts.advance(25_000).reported("events-lost")).toEqual([
      { kind: "events-lost", cause: "missed", count: 896 },
    ]);
  });

  it("are limited in number", () => {
    const parts = joined();
    const slots = Array.from({ length: GAP_LIMIT + 5 }, (_, index) => ({
      lamportTime: BigInt(2 * index + 2),
      events: [eventAt(0)],
    }));

    parts.userEvents.merge(slots, undefined, parts.nowMs);

    expect(parts.settle().reported("events-lost")).toHaveLength(5);
  });
});

describe("the order of events", () => {
  it("is that of their times, and none waits without a gap", () => {
    const parts = after([1, 4, 3]);
    expect(delivered(parts)).toBe("1");

    expect(delivered(parts.receive(eventAt(2)).receive(eventAt(5)))).toBe("1 2 3 4 5");
  });

  it("waits for a gap for less than a second, and a later event is still delivered", () => {
    const parts = after([1, 3]).advance(900);
    expect(delivered(parts)).toBe("1 3");

    expect(delivered(parts.receive(eventAt(4)).receive(eventAt(2)))).toBe("1 3 4 2");
  });

  it("holds for a sender whose missing event has the time of another's, while there are many", () => {
    const parts = joined();
    for (let time = 1; time <= 20; time += 1) {
      parts.receive(eventAt(time, `a${time}`)).advance(10);
      if (time < 20) parts.receive(eventAt(time, `b${time}`));
    }

    // At this rate the collector gathers for less than 100 ms.
    parts.receive(eventAt(21, "b21")).advance(100).receive(eventAt(20, "b20")).advance(1_000);

    expect(delivered(parts)).toMatch(/a19 b19 a20 b20 b21$/);
  });

  it("leaves readers time between the slices of a large batch", () => {
    const parts = joined();
    for (let time = 2; time <= 3_000; time += 1) parts.receive(eventAt(time));

    parts.advance(50).receive(eventAt(1)).advance(10);

    expect(parts.events.length).toBeLessThan(1_024);
    expect(parts.advance(500).events).toHaveLength(3_000);
  });

  it("does not wait any longer when too many bytes wait", () => {
    const parts = joined();
    const payload = new Uint8Array(9_000);

    for (let time = 2; time <= 1_000; time += 1) parts.receive({ ...eventAt(time), payload });

    expect(parts.events.length).toBeGreaterThan(500);
  });

  it("delivers what waits when the member stops", () => {
    const parts = after([1, 3]);

    parts.userEvents.stop(parts.nowMs);

    expect(delivered(parts.settle())).toBe("1 3");
  });
});
