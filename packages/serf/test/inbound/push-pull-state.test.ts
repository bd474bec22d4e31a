import { describe, expect, it } from "vitest";
import type { PushPullStateMessage } from "../../src/wire/message.ts";
import { decodeMessageOf, encodeSerfMessage } from "../../src/wire/message-codec.ts";
import { pushPullStateLimits } from "../../src/wire/push-pull-codec.ts";
import { SerfParts } from "../support/serf-parts.ts";

function state(overrides: Partial<PushPullStateMessage> = {}): Uint8Array {
  return encodeSerfMessage({
    kind: "push-pull",
    lamportTime: 0n,
    statusTimes: new Map(),
    leftMembers: [],
    eventLamportTime: 0n,
    events: [],
    queryLamportTime: 0n,
    ...overrides,
  });
}

describe("PushPullState (Serf specification §8.4, §8.5)", () => {
  it("tells clocks, every status time, who has left, and the whole event ring", () => {
    const parts = new SerfParts()
      .joined("bar")
      .joined("gone")
      .leaveIntent("gone", 4n)
      .departed("gone");

    const told = decodeMessageOf("push-pull", parts.pushPull.encode());

    expect(told).toMatchObject({ lamportTime: 5n, eventLamportTime: 1n, queryLamportTime: 1n });
    expect(told.leftMembers).toEqual(["gone"]);
    expect(new Map(told.statusTimes)).toEqual(
      new Map([
        ["self", 0n],
        ["bar", 0n],
        ["gone", 4n],
      ]),
    );
    expect(told.events).toHaveLength(512);
  });

  it("merges the reference's artificial state to the same clocks, intents and event", () => {
    const parts = new SerfParts();

    parts.pushPull.merge(
      state({
        lamportTime: 42n,
        statusTimes: new Map([
          ["test", 20n],
          ["foo", 15n],
        ]),
        leftMembers: ["foo"],
        eventLamportTime: 50n,
        events: [undefined, { lamportTime: 45n, events: [{ name: "test", payload: undefined }] }],
        queryLamportTime: 100n,
      }),
      false,
      0,
    );

    const { member, event, query } = parts.context.clocks;
    expect([member.time, event.time, query.time]).toEqual([42n, 50n, 100n]);
    expect(parts.intents.recent("test")).toMatchObject({ kind: "join", lamportTime: 20n });
    expect(parts.intents.recent("foo")).toMatchObject({ kind: "leave", lamportTime: 16n });
    expect(parts.settle().story()).toEqual(["user test"]);
    expect(parts.events[0]).toMatchObject({ lamportTime: 45n, coalesce: false });
    expect(parts.packet()).toEqual([]);
  });

  it("treats missing parts of a state as empty", () => {
    const parts = new SerfParts().joined("gone");

    parts.pushPull.merge(
      state({ statusTimes: undefined, leftMembers: ["gone"], events: undefined }),
      false,
      0,
    );
    parts.pushPull.merge(state({ leftMembers: undefined }), false, 0);

    expect(parts.status("gone")).toBe("leaving");
    expect(parts.statusTime("gone")).toBe(1n);
    expect(parts.intents.size).toBe(0);
    expect(parts.settle().story()).toEqual(["member-join gone"]);
  });

  it("delivers nothing for a time of which no events are told", () => {
    const parts = new SerfParts();

    parts.pushPull.merge(state({ events: [{ lamportTime: 45n, events: undefined }] }), false, 0);

    expect(parts.settle().story()).toEqual([]);
    expect(parts.context.clocks.event.time).toBe(1n);
  });

  it("changes a failed member to left, but does not forget it", () => {
    const parts = new SerfParts().joined("gone").departed("gone");

    parts.pushPull.merge(
      state({ statusTimes: new Map([["gone", 4n]]), leftMembers: ["gone"] }),
      false,
      0,
    );

    expect(parts.status("gone")).toBe("left");
    expect(parts.erased).toEqual([]);
  });

  it("delivers no event of the past to a member that wants none", () => {
    const parts = new SerfParts();
    const events = [{ lamportTime: 45n, events: [{ name: "old", payload: undefined }] }];

    parts.pushPull.merge(
      state({ eventLamportTime: 46n, events }),
      { takeOldEvents: () => "skip-all" },
      0,
    );
    parts.pushPull.merge(state({ eventLamportTime: 46n, events }), false, 0);

    expect(parts.settle().story()).toEqual([]);
  });

  it("does not let a state too far ahead to be true silence all events to come", () => {
    const parts = new SerfParts();

    parts.pushPull.merge(
      state({ eventLamportTime: 2n ** 64n - 1n }),
      { takeOldEvents: () => "skip-all" },
      0,
    );
    parts.receive({
      kind: "user-event",
      lamportTime: 7n,
      name: "deploy",
      payload: undefined,
      coalesce: false,
    });

    expect(parts.story()).toEqual(["user deploy"]);
    expect(parts.reported("message-rejected")).toMatchObject([{ code: "clock-jump" }]);
  });

  it("does not raise the times of members that have left", () => {
    const parts = new SerfParts().joined("gone").leaveIntent("gone", 4n).departed("gone");
    const told = { statusTimes: new Map([["gone", 4n]]), leftMembers: ["gone"] };

    for (let round = 0; round < 5; round += 1) parts.pushPull.merge(state(told), false, 0);

    expect(parts.statusTime("gone")).toBe(4n);
    expect(parts.context.clocks.member.time).toBe(5n);
  });

  it("announces itself if another member lists it as left, once per broadcast timeout", () => {
    const parts = new SerfParts().joined("bar").joinIntent("self", 30n);
    parts.context.queues.clear();
    const told = state({ statusTimes: new Map([["self", 3n]]), leftMembers: ["self"] });

    parts.pushPull.merge(told, false, parts.nowMs);
    const timeAfterFirst = parts.statusTime("self");
    parts.pushPull.merge(told, false, parts.nowMs);

    expect(parts.packet()).toMatchObject([{ kind: "join", node: "self", lamportTime: 31n }]);
    expect(parts.statusTime("self")).toBe(timeAfterFirst);
  });

  it("reports what it does not understand, and changes nothing", () => {
    const parts = new SerfParts();

    for (const bytes of [[], [1, 0x80], [2], [2, 0xc1]]) {
      parts.pushPull.merge(new Uint8Array(bytes), false, 0);
    }

    expect(parts.settle().reported("remote-state-rejected")).toHaveLength(4);
    expect(parts.context.clocks.member.time).toBe(1n);
  });

  it("merges ten thousand joins in slices, and lets the driver work in between", () => {
    const parts = new SerfParts().joined("last");
    const names = Array.from({ length: 9_999 }, (_, index) => `m${index}`);
    const statusTimes = new Map([...names, "last"].map((name) => [name, 7n] as const));

    parts.pushPull.merge(state({ statusTimes }), false, parts.nowMs);
    const { timers } = parts.context;
    let slices = 1;
    while (parts.statusTime("last") !== 7n && timers.nextDueMs <= parts.nowMs) {
      timers.runDue(parts.nowMs);
      slices += 1;
    }

    expect(slices).toBe(10);
    expect(parts.statusTime("last")).toBe(7n);
  });

  it("merges at once what comes when as many joins wait as one state may hold", () => {
    const parts = new SerfParts().joined("last");
    const limit = pushPullStateLimits.memberCount;
    const crowd = new Map(Array.from({ length: limit }, (_, index) => [`m${index}`, 7n] as const));
    const names = Array.from({ length: 2_000 }, (_, index) => `n${index}`);
    const statusTimes = new Map([...names, "last"].map((name) => [name, 7n] as const));

    parts.pushPull.merge(state({ statusTimes: crowd }), false, parts.nowMs);
    parts.pushPull.merge(state({ statusTimes }), false, parts.nowMs);

    expect(parts.statusTime("last")).toBe(7n);
  });

  it("reports the state of another cluster, but not of new members or of a cluster that forms", () => {
    const names = (...list: readonly string[]): Uint8Array =>
      state({ statusTimes: new Map(list.map((name) => [name, 1n])), leftMembers: ["gone"] });
    const merged = (told: Uint8Array, atMs: number, metMs = atMs): number => {
      const parts = new SerfParts().joined("bar");
      parts.context.nowMs = metMs;
      for (const name of ["a", "b"]) parts.joined(name);
      parts.pushPull.merge(told, false, atMs);
      return parts.settle().reported("clusters-merged").length;
    };

    expect(merged(names("a", "b"), 60_000)).toBe(1);
    expect(merged(names("a", "b"), 10_000)).toBe(0);
    expect(merged(names("a", "b"), 60_000, 0)).toBe(0);
    expect(merged(names("a"), 60_000)).toBe(0);
    expect(merged(names("a", "gone"), 60_000)).toBe(0);
    expect(merged(names("a", "b", "self"), 60_000)).toBe(0);
  });
});
