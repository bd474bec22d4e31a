import { isFullSuite } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { MAX_UNCHECKED_TIME, STEP_LIMIT } from "../../src/core/lamport-clock.ts";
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
  it("encodes the clocks, status times, left members and the whole event buffer", () => {
    const parts = new SerfParts()
      .joined("bar")
      .joined("gone")
      .leaveIntent("gone", 4n)
      .departed("gone");

    const remoteState = decodeMessageOf("push-pull", parts.pushPull.encode());

    expect(remoteState).toMatchObject({
      lamportTime: 5n,
      eventLamportTime: 1n,
      queryLamportTime: 1n,
    });
    expect(remoteState.leftMembers).toEqual(["gone"]);
    expect(new Map(remoteState.statusTimes)).toEqual(
      new Map([
        ["self", 0n],
        ["bar", 0n],
        ["gone", 4n],
      ]),
    );
    expect(remoteState.events).toHaveLength(512);
  });

  it.each(["self", "bar"])(
    "does not suppress the leave intent of %s when the push/pull arrives first",
    (node) => {
      const sender = new SerfParts().joined("bar");
      sender.context.state = "leaving";
      sender.leaveIntent(node, 4n);
      const reader = new SerfParts({ options: { name: "reader" } }).joined(node);

      reader.pushPull.merge(sender.pushPull.encode(), false, reader.nowMs);
      reader.leaveIntent(node, 4n);

      expect(reader.context.registry.find(node)?.status).toBe("leaving");
    },
  );

  it("merges HashiCorp Serf's test state into the same clocks, intents and event", () => {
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
    expect(parts.intents.timeOf("test")).toBe(20n);
    expect(parts.intents.timeOf("foo")).toBe(15n);
    expect(parts.settle().story()).toEqual(["user test"]);
    expect(parts.events[0]).toMatchObject({ lamportTime: 45n, coalesce: false });
    expect(parts.packet()).toEqual([]);
  });

  it("treats missing parts of a state as empty", () => {
    const parts = new SerfParts().joined("gone").departed("gone");

    parts.pushPull.merge(
      state({ statusTimes: undefined, leftMembers: ["gone"], events: undefined }),
      false,
      0,
    );
    parts.pushPull.merge(state({ leftMembers: undefined }), false, 0);

    expect(parts.status("gone")).toBe("left");
    expect(parts.statusTime("gone")).toBe(0n);
    expect(parts.intents.size).toBe(0);
  });

  it("ignores a slot without events", () => {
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

  it("delivers no old events to a member that joins without replay", () => {
    const parts = new SerfParts();
    const events = [{ lamportTime: 45n, events: [{ name: "old", payload: undefined }] }];

    parts.pushPull.merge(
      state({ eventLamportTime: 46n, events }),
      { takeOldEventPolicy: () => "skip-all" },
      0,
    );
    parts.pushPull.merge(state({ eventLamportTime: 46n, events }), false, 0);

    expect(parts.settle().story()).toEqual([]);
  });

  it("passes the state's members to the join's takeOldEventPolicy callback", () => {
    const names: string[] = [];
    const takeOldEventPolicy = (listed: Iterable<readonly [string, ...unknown[]]>): "deliver" => {
      for (const [name] of listed) names.push(name);
      return "deliver";
    };

    new SerfParts().pushPull.merge(listing("a", "b"), { takeOldEventPolicy }, 0);

    expect(names).toEqual(["a", "b"]);
  });

  it("keeps delivering events after a state with an implausibly high event clock", () => {
    const parts = new SerfParts();

    parts.pushPull.merge(
      state({ eventLamportTime: 2n ** 64n - 1n }),
      { takeOldEventPolicy: () => "skip-all" },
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

  it("does not advance the status times of members that have left", () => {
    const parts = new SerfParts().joined("gone").leaveIntent("gone", 4n).departed("gone");
    const remoteState = { statusTimes: new Map([["gone", 4n]]), leftMembers: ["gone"] };

    for (let round = 0; round < 5; round += 1) parts.pushPull.merge(state(remoteState), false, 0);

    expect(parts.statusTime("gone")).toBe(4n);
    expect(parts.context.clocks.member.time).toBe(5n);
  });

  it("announces itself if another member lists it as left, once per broadcast timeout", () => {
    const parts = new SerfParts().joined("bar").joinIntent("self", 30n);
    parts.context.queues.clear();
    const remoteState = state({ statusTimes: new Map([["self", 3n]]), leftMembers: ["self"] });

    parts.pushPull.merge(remoteState, false, parts.nowMs);
    const timeAfterFirst = parts.statusTime("self");
    parts.pushPull.merge(remoteState, false, parts.nowMs);

    expect(parts.packet()).toMatchObject([{ kind: "join", node: "self", lamportTime: 31n }]);
    expect(parts.statusTime("self")).toBe(timeAfterFirst);
  });

  it("reports a malformed state without applying it", () => {
    const parts = new SerfParts();

    for (const bytes of [[], [1, 0x80], [2], [2, 0xc1]]) {
      parts.pushPull.merge(new Uint8Array(bytes), false, 0);
    }

    expect(parts.settle().reported("remote-state-rejected")).toHaveLength(4);
    expect(parts.context.clocks.member.time).toBe(1n);
  });

  it("merges ten thousand joins in slices, yielding between slices", () => {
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

  it.runIf(isFullSuite())("merges synchronously when the backlog of joins is full", () => {
    const parts = new SerfParts().joined("last");
    const limit = pushPullStateLimits.memberCount;
    const crowd = new Map(Array.from({ length: limit }, (_, index) => [`m${index}`, 7n] as const));
    const names = Array.from({ length: 2_000 }, (_, index) => `n${index}`);
    const statusTimes = new Map([...names, "last"].map((name) => [name, 7n] as const));

    parts.pushPull.merge(state({ statusTimes: crowd }), false, parts.nowMs);
    parts.pushPull.merge(state({ statusTimes }), false, parts.nowMs);

    expect(parts.statusTime("last")).toBe(7n);
  });

  it("merges synchronously when waiting joins retain too many bytes", () => {
    const parts = new SerfParts().joined("last");
    const names = Array.from({ length: 2_000 }, (_, index) => `n${index}`);
    const padded = new Uint8Array(20 * 1_048_576);
    padded.set(state({ statusTimes: new Map([...names, "last"].map((name) => [name, 7n])) }));

    const times = [1, 2, 3, 4].map(() => {
      parts.pushPull.merge(padded, false, parts.nowMs);
      return parts.statusTime("last");
    });

    expect(times).toEqual([0n, 0n, 0n, 7n]);
  });

  it("skips over-long names and keeps the rest of the state", () => {
    const parts = new SerfParts().joined("bar");
    const names = ["bar", "x".repeat(9 * 1_048_576)];
    const leftMembers = ["x".repeat(513), "gone"];
    const times = new Map(leftMembers.map((name) => [name, 1n]));
    const events = [
      { lamportTime: 1n, events: names.map((name) => ({ name, payload: undefined })) },
    ];
    const bytes = state({ statusTimes: times, prunedMembers: times, leftMembers, events });

    const decoded = decodeMessageOf("push-pull", bytes);
    parts.pushPull.merge(bytes, false, parts.nowMs);

    expect(decoded.leftMembers).toEqual(["gone"]);
    for (const entries of [decoded.statusTimes, decoded.statusTimes, decoded.prunedMembers]) {
      expect([...(entries ?? [])]).toEqual([["gone", 1n]]);
    }
    expect(parts.settle().reported("state-events-dropped")).toMatchObject([{ droppedCount: 1 }]);
  });

  it("reports a cluster merge, but not for single new members or during cluster formation", () => {
    const names = (...list: readonly string[]): Uint8Array =>
      state({ statusTimes: new Map(list.map((name) => [name, 1n])), leftMembers: ["gone"] });
    const merged = (remoteState: Uint8Array, atMs: number, metMs = atMs): number => {
      const parts = new SerfParts().joined("bar");
      parts.context.nowMs = metMs;
      for (const name of ["a", "b"]) parts.joined(name);
      parts.pushPull.merge(remoteState, false, atMs);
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

/**
 * Encodes a push/pull state that contains the given members, with `gone` in its list of left
 * members.
 */
function listing(...names: readonly string[]): Uint8Array {
  return state({ statusTimes: new Map(names.map((name) => [name, 1n])), leftMembers: ["gone"] });
}

describe("a cluster merge", () => {
  /**
   * Creates a member, merges `remoteState` into it and returns its `clusters-merged` reports. The
   * member knows the peers in `own` from the start, and learns of `a` and `b` after 30 s. The merge
   * happens `afterMs` after that.
   */
  function mergers(
    own: readonly string[],
    remoteState: Uint8Array,
    afterMs = 0,
  ): readonly unknown[] {
    const parts = new SerfParts();
    for (const name of own) parts.joined(name);
    parts.advance(30_000).joined("a").joined("b").advance(afterMs);
    parts.pushPull.merge(remoteState, false, parts.nowMs);
    return parts.settle().reported("clusters-merged");
  }

  it("is reported with the remote cluster's live members and the local cluster's size", () => {
    expect(mergers(["bar", "baz"], listing("a", "gone", "b"))).toEqual([
      { kind: "clusters-merged", names: ["a", "b"], ownCount: 3 },
    ]);
  });

  it("is reported however many departed members the remote state lists", () => {
    const failed = Array.from({ length: 100 }, (_, index) => `failed-${index}`);

    expect(mergers(["bar"], listing("a", "b", ...failed))).toEqual([
      { kind: "clusters-merged", names: ["a", "b"], ownCount: 2 },
    ]);
  });

  it("is not reported by a member that was alone", () => {
    expect(mergers([], listing("a", "b"))).toEqual([]);
  });

  it("is reported only if a remote member was first seen in the last 30 s", () => {
    expect(mergers(["bar"], listing("a", "b"), 29_999)).toHaveLength(1);
    expect(mergers(["bar"], listing("a", "b"), 30_000)).toEqual([]);
    expect(mergers(["bar"], listing("a", "bar"))).toHaveLength(1);
    expect(mergers(["bar"], listing("a", "unknown"), 30_000)).toEqual([]);
  });

  it("is not reported within 30 s of the local member's start", () => {
    const parts = new SerfParts().departed("self").advance(100_000).joined("self").joined("bar");

    parts.advance(29_999).joined("a").joined("b");
    parts.pushPull.merge(listing("a", "b"), false, parts.nowMs);

    expect(parts.settle().reported("clusters-merged")).toEqual([]);
    parts.advance(1).pushPull.merge(listing("a", "b"), false, parts.nowMs);
    expect(parts.settle().reported("clusters-merged")).toHaveLength(1);
  });

  it("is not reported if the remote state lists the local member", () => {
    expect(mergers(["bar", "baz"], listing("a", "b", "self"))).toEqual([]);
  });

  it("is not reported for a state without members", () => {
    expect(mergers(["bar"], state({ statusTimes: undefined }))).toEqual([]);
  });
});

describe("the first sync", () => {
  function exchangeCount(parts: SerfParts, remoteState: Uint8Array): number {
    parts.pushPull.merge(remoteState, false, parts.nowMs);
    return parts.settle().reported("state-exchanged").length;
  }

  it("happens on the first remote state, and is reported once", () => {
    const parts = new SerfParts().joined("bar").advance(70);
    parts.pushPull.encode();

    expect(exchangeCount(parts, listing("bar"))).toBe(1);
    parts.pushPull.encode();
    expect(exchangeCount(parts, listing("bar"))).toBe(1);
    expect(parts.context.firstSync.atMs).toBe(70);
  });

  it.each([
    ["lists no members", ["bar"], listing()],
    ["has no list of members", ["bar"], state({ statusTimes: undefined })],
    ["adds no peers", [], listing("bar")],
  ])("is not triggered by a state that %s", (_what, others, remoteState) => {
    const parts = new SerfParts();
    for (const name of others) parts.joined(name);

    expect(exchangeCount(parts, remoteState)).toBe(0);
    expect(parts.context.firstSync.atMs).toBeUndefined();
  });

  it("sets the minimum event time, which later states do not change", () => {
    const parts = new SerfParts().joined("bar");
    const minimumAfter = (eventLamportTime: bigint, names: readonly string[]): bigint => {
      const statusTimes = new Map(names.map((name) => [name, 1n]));
      parts.pushPull.merge(state({ eventLamportTime, statusTimes }), false, parts.nowMs);
      return parts.userEvents.log.minimumTime;
    };

    expect(minimumAfter(1_000n, [])).toBe(0n);
    expect(minimumAfter(2_000n, ["bar"])).toBe(1_488n);
    expect(minimumAfter(3_000n, ["bar"])).toBe(1_488n);
  });

  it("excludes earlier events from outgoing states, except on a join", () => {
    const old = { lamportTime: 1n, name: "old", payload: undefined, coalesce: false };
    const parts = new SerfParts().joined("bar");
    parts.mergeEvents([{ kind: "user-event", ...old }]).advance(10);
    exchangeCount(parts, listing("bar"));
    const eventCount = (bytes: Uint8Array): number | undefined =>
      decodeMessageOf("push-pull", bytes).events?.filter((slot) => slot !== undefined).length;

    expect(eventCount(parts.pushPull.encode())).toBe(0);
    expect(eventCount(parts.pushPull.encode(true))).toBe(1);
  });

  it("is not triggered by one of the member's own last sixteen states", () => {
    const parts = new SerfParts().joined("bar");
    const written = Array.from({ length: 17 }, () => {
      parts.context.clocks.query.increment();
      return parts.pushPull.encode();
    });

    const counts = written.toReversed().map((remoteState) => exchangeCount(parts, remoteState));

    expect(counts).toEqual([...Array<number>(16).fill(0), 1]);
  });
});

describe("a remote clock above MAX_UNCHECKED_TIME", () => {
  it.each([
    [
      "is adopted on a join, even several steps ahead",
      { takeOldEventPolicy: () => "deliver" },
      2n * STEP_LIMIT,
      true,
    ],
    ["is not adopted on a periodic push/pull", false, 10n, false],
  ] as const)("%s", (_what, joins, step, isTaken) => {
    const parts = new SerfParts();

    parts.pushPull.merge(state({ lamportTime: MAX_UNCHECKED_TIME + step }), joins, 0);

    expect(parts.context.clocks.member.time).toBe(isTaken ? MAX_UNCHECKED_TIME + step : 1n);
  });
});
