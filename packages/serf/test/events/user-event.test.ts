import { describe, expect, it } from "vitest";
import { MAX_HOLD_MS } from "../../src/core/first-sync-barrier.ts";
import { MAX_UNCHECKED_TIME } from "../../src/core/lamport-clock.ts";
import { SerfError } from "../../src/errors.ts";
import type { EventOrigin } from "../../src/events/user-event.ts";
import type { RunPosition } from "../../src/serf-context.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";
import { encodeSerfMessage } from "../../src/wire/message-codec.ts";
import { A, B, Listener, event as numbered } from "../support/sequenced-events.ts";
import { SerfParts } from "../support/serf-parts.ts";

function event(name: string, lamportTime: bigint, text: string = ""): UserEventMessage {
  const payload = new Uint8Array([...text].map((letter) => letter.charCodeAt(0)));
  return { kind: "user-event", lamportTime, name, payload, coalesce: false };
}

function failure(action: () => void): SerfError {
  try {
    action();
  } catch (error) {
    if (error instanceof SerfError) return error;
    throw error;
  }
  throw new Error("nothing was thrown");
}

describe("UserEvents, sending (Serf specification §9)", () => {
  it("delivers the event locally, advances the clock and queues a broadcast", () => {
    const parts = new SerfParts().joined("bar");
    parts.events.length = 0;

    parts.userEvents.send("deploy", new Uint8Array([1]), true, 0);

    expect(parts.settle().events).toMatchObject([
      {
        kind: "user",
        name: "deploy",
        lamportTime: 1n,
        coalesce: true,
        payload: new Uint8Array([1]),
      },
    ]);
    expect(parts.context.clocks.event.time).toBe(2n);
    expect(parts.packet()).toMatchObject([{ kind: "user-event", name: "deploy" }]);
  });

  it.each([
    [600, 512, "user event exceeds configured limit of 512 bytes before encoding"],
    [511, 512, "encoded user event exceeds configured limit of 512 bytes after encoding"],
    [500, 512, "encoded user event exceeds configured limit of 512 bytes after encoding"],
    [9_200, 9_216, "encoded user event exceeds configured limit of 9216 bytes after encoding"],
  ])("rejects %d bytes at a limit of %d without side effects", (bytes, limit, text) => {
    const parts = new SerfParts({ options: { userEventSizeLimit: limit } }).joined("bar");
    parts.events.length = 0;

    const error = failure(() => parts.userEvents.send("n", new Uint8Array(bytes), false, 0));

    expect(error.code).toBe("event-too-large");
    expect(error.message).toContain(text);
    expect(parts.context.clocks.event.time).toBe(1n);
    expect(parts.settle().events).toEqual([]);
    expect(parts.packet()).toEqual([]);
  });

  it("preserves the payload if the caller later modifies its Buffer", () => {
    const parts = new SerfParts();
    const payload = Buffer.from([1]);

    parts.userEvents.send("deploy", payload, false, 0);
    payload[0] = 2;

    expect(parts.settle().events.at(-1)).toMatchObject({ payload: Uint8Array.of(1) });
  });

  it("gossips an event that exactly fills a packet", () => {
    const parts = new SerfParts({ options: { userEventSizeLimit: 9_216 } }).joined("bar");
    const largest = parts.context.queues.payloadBytesLimit;
    const empty = 31 + 18;

    parts.userEvents.send("n", new Uint8Array(largest - empty), false, 0);

    expect(parts.packet(largest + 3)).toHaveLength(1);
  });

  it("accepts an event at the size limit and rejects an event one byte over it", () => {
    const send = (userEventSizeLimit: number): void =>
      new SerfParts({ options: { userEventSizeLimit } }).userEvents.send(
        "n",
        new Uint8Array(169),
        false,
        0,
      );

    expect(() => send(200)).not.toThrow();
    expect(() => send(199)).toThrow("exceeds configured limit of 199 bytes after encoding");
  });

  it("sends an absent payload as nil, and throws after shutdown", () => {
    const parts = new SerfParts().joined("bar");

    parts.userEvents.send("n", undefined, false, 0);
    expect(parts.packet()).toMatchObject([{ kind: "user-event", payload: undefined }]);
    parts.context.state = "shutdown";
    const error = failure(() => parts.userEvents.send("n", undefined, false, 0));

    expect(error.code).toBe("not-alive");
  });

  it("keeps its own copy of the payload", () => {
    const parts = new SerfParts().joined("bar");
    const payload = new Uint8Array([1]);
    parts.userEvents.send("n", payload, false, 0);
    payload[0] = 9;

    expect(parts.settle().events.at(-1)).toMatchObject({ payload: new Uint8Array([1]) });
    expect(parts.packet()).toMatchObject([{ payload: new Uint8Array([1]) }]);
  });
});

describe("UserEvents, receiving (Serf specification §9)", () => {
  it("delivers events in order with their payloads, and forwards them", () => {
    const parts = new SerfParts().joined("bar");
    parts.events.length = 0;

    parts.receive(event("one", 5n, "x")).receive(event("two", 6n));

    expect(parts.story()).toEqual(["user one", "user two"]);
    expect(parts.events[0]).toMatchObject({ payload: new Uint8Array([0x78]), lamportTime: 5n });
    expect(parts.context.clocks.event.time).toBe(7n);
    expect(parts.packet().map((message) => "name" in message && message.name)).toEqual([
      "one",
      "two",
    ]);
  });

  it("neither delivers nor forwards a duplicate", () => {
    const parts = new SerfParts().joined("bar").receive(event("one", 5n));
    parts.context.queues.clear();
    parts.events.length = 0;

    parts.receive(event("one", 5n));

    expect(parts.events).toEqual([]);
    expect(parts.packet()).toEqual([]);
  });

  it("retransmits an event less often when duplicates arrive by gossip, but not by push/pull", () => {
    const parts = new SerfParts().joined("bar");
    const other = event("other", 5n);
    parts.receive(event("one", 5n)).receive(other);
    parts.packet();

    for (let copy = 0; copy < 2; copy += 1) parts.receive(event("one", 5n));
    parts.receive(event("one", 6n));
    for (let copy = 0; copy < 2; copy += 1) {
      parts.mergeEvents([other]);
    }
    const counts = new Map<string, number>();
    for (let round = 0; round < 9; round += 1) {
      for (const message of parts.packet()) {
        if (message.kind !== "user-event") continue;
        const key = `${message.name} of ${message.lamportTime}`;
        counts.set(key, (counts.get(key) ?? 0) + 1);
      }
    }

    // The retransmit limit is 4 at this cluster size, and "one of 5" and "other of 5" were sent
    // once before counting began. Only "one of 5" had duplicates by gossip, which saves one more
    // transmission.
    expect(Object.fromEntries(counts)).toEqual({ "one of 5": 2, "other of 5": 3, "one of 6": 4 });
  });

  it.each([
    [10, ["new", "duplicate"]],
    [5_000, ["duplicate", "duplicate"]],
  ])(
    "forwards a gossiped event known from push/pull only if it is recent (%i ms): %j",
    (pauseMs, verdicts) => {
      const parts = new SerfParts().joined("bar");
      const one = event("one", 5n);
      parts.mergeEvents([one]);
      parts.advance(pauseMs);

      const receiveGossip = (): string =>
        parts.dispatcher.handle(encodeSerfMessage(one), parts.nowMs).kind;

      expect([receiveGossip(), receiveGossip()]).toEqual(verdicts);
      expect(parts.settle().story()).toEqual(["member-join bar", "user one"]);
    },
  );

  it("delivers events that share a Lamport time but differ in name or payload", () => {
    const parts = new SerfParts().joined("bar");
    parts.events.length = 0;

    parts
      .receive(event("a", 5n))
      .receive(event("b", 5n))
      .receive(event("a", 5n, "x"));

    expect(parts.story()).toEqual(["user a", "user b", "user a"]);
  });

  it("reports events older than the deduplication window without delivering or forwarding them", () => {
    const parts = new SerfParts({ options: { eventBufferSlots: 8 } }).joined("bar");
    parts.receive(event("old", 92n)).receive(event("new", 100n)).advance(70_000);
    parts.context.queues.clear();
    parts.events.length = 0;

    parts.receive(event("old", 92n)).receive(event("young", 93n));

    expect(parts.story()).toEqual(["user young"]);
    expect(parts.packet()).toHaveLength(1);
    expect(parts.reported("message-outdated")).toEqual([
      {
        kind: "message-outdated",
        messageKind: "user-event",
        name: "old",
        lamportTime: 92n,
        currentTime: 101n,
      },
    ]);
  });

  it.each(["gossip", "state"])("rejects an event over 9,216 bytes from %s", (way) => {
    const parts = new SerfParts().joined("bar");
    parts.events.length = 0;

    for (const one of [event("a", 1n, "x".repeat(9_215)), event("b", 2n, "x".repeat(9_216))]) {
      if (way === "gossip") parts.receive(one);
      else parts.mergeEvents([one]);
    }

    expect(parts.advance(1_000).story()).toEqual(["user a"]);
    expect(parts.reported("message-rejected")).toMatchObject([{ code: "too-large" }]);
  });

  it.each([
    { eagerGossip: true, delivered: "a1", ageMs: 700 },
    { eagerGossip: false, delivered: "", ageMs: undefined },
  ])("accepts anti-entropy events and their ages only if eager gossip is enabled: %j", (row) => {
    const advertiseEndpoint = { address: "10.0.0.1", port: 7_946 };
    const swim = { advertiseEndpoint, eagerGossip: row.eagerGossip };
    const parts = new Listener({ options: { swim } });
    const { nowMs, userEvents } = parts;
    const mergeHistory = { cluster: 1, isNew: false, clusters: [] };
    const events = [{ message: numbered(A, 1), ageMs: 700 }];

    userEvents.handleRepair(userEvents.repair.digest(nowMs), nowMs);
    userEvents.handleRepair(
      { kind: "response", from: "bar", mergeHistory, stamp: 0, sessions: [], events },
      nowMs,
    );

    expect([parts.delivered, parts.tell()?.lastAgeMs]).toEqual([row.delivered, row.ageMs]);
  });

  it("ignores events below the minimum Lamport time, as after a restart", () => {
    const parts = new SerfParts().joined("bar");
    parts.userEvents.raiseMinimumTime(10n);
    parts.events.length = 0;

    parts.receive(event("old", 9n)).receive(event("new", 10n));

    expect(parts.story()).toEqual(["user new"]);
  });

  it("drops events with an implausible Lamport time", () => {
    const parts = new SerfParts().joined("bar");
    parts.events.length = 0;

    parts.receive(event("jump", 2n ** 63n));

    expect(parts.story()).toEqual([]);
    expect(parts.packet()).toEqual([]);
    expect(parts.context.clocks.event.time).toBe(1n);
    expect(parts.reported("message-rejected")).toMatchObject([{ code: "clock-jump" }]);
  });

  it("reports malformed messages", () => {
    const parts = new SerfParts();
    const garbage = [
      new Uint8Array([]),
      new Uint8Array([3]),
      new Uint8Array([3, 0xc1]),
      new Uint8Array([2, 0x80]),
      new Uint8Array([99, 0x80]),
    ];

    for (const bytes of garbage) parts.dispatcher.handle(bytes, 0);

    expect(parts.settle().reported("message-rejected")).toHaveLength(4);
    expect(parts.events).toEqual([]);
  });
});

describe("UserEvents.admit", () => {
  /**
   * Admits the second event of session A, then gossips the first. The order of delivery shows
   * whether the second event waited.
   */
  function admitted(kind: EventOrigin["kind"], hasId: boolean, evictedBelow: bigint = 0n) {
    const saved = new Set<string>();
    const snapshot = {
      recordRun: ({ next }: RunPosition) => void (next === 3 && saved.add("position")),
      recordCopy: () => void saved.add("hash"),
    };
    const member = new Listener({ environment: { snapshot } }).learn({});
    member.userEvents.log.evictedBelow = evictedBelow;
    const message = { ...numbered(A, 2), ...(!hasId && { eventId: undefined }) };

    const entry = member.userEvents.admit(message, { kind, ageMs: 0 }, member.nowMs);

    const { delivered } = member.hear(numbered(A, 1));
    const verdict = member.reported("message-outdated").length > 0 ? "reported" : "dropped";
    return { delivered, saved: [...saved].join(), verdict: entry ? "accepted" : verdict };
  }

  it.each([
    { kind: "gossip", hasId: true, delivered: "a1,a2", ifTooOld: "accepted", saved: "position" },
    { kind: "gossip", hasId: false, delivered: "a2,a1", ifTooOld: "reported", saved: "" },
    { kind: "fetched", hasId: true, delivered: "a1,a2", ifTooOld: "accepted", saved: "position" },
    { kind: "fetched", hasId: false, delivered: "a2,a1", ifTooOld: "dropped", saved: "hash" },
    { kind: "replayed", hasId: true, delivered: "a1,a2", ifTooOld: "accepted", saved: "position" },
    { kind: "replayed", hasId: false, delivered: "a2,a1", ifTooOld: "dropped", saved: "hash" },
    { kind: "old", hasId: true, delivered: "a1", ifTooOld: "dropped", saved: "" },
    { kind: "old", hasId: false, delivered: "a1", ifTooOld: "dropped", saved: "" },
  ] as const)("origin $kind, ID $hasId", ({ kind, hasId, delivered, ifTooOld, saved }) => {
    expect(admitted(kind, hasId)).toEqual({ delivered, saved, verdict: "accepted" });
    expect(admitted(kind, hasId, 10n).verdict).toBe(ifTooOld);
  });
});

describe("UserEvents, old events", () => {
  function restored(state: { eventLamportTime?: bigint; cluster?: number }): Listener {
    const runs = [{ id: A, next: 3, lastTime: 9n }];
    const times = { lamportTime: 0n, eventLamportTime: 9n, queryLamportTime: 0n };
    const members = { alive: new Map(), failed: new Map() };
    const recovered = { ...members, ...times, ...(state.cluster && { runs }), ...state };
    const parts = new Listener({ environment: { recovered } });
    parts.userEvents.restore(recovered, parts.nowMs);
    parts.context.firstSync.markSynced(parts.nowMs);
    return parts;
  }

  it("skips events covered by the snapshot, by sequence number or else by Lamport time", () => {
    const parts = restored({ cluster: 5 });
    parts.userEvents.raiseMinimumTime(2n);
    expect(parts.tell(1)).toMatchObject({
      originCluster: 5,
      proposedOffset: 3,
      end: 3,
      lastTime: 9n,
    });

    parts.hear(
      numbered(A, 2),
      numbered(A, 3),
      numbered(B, 1, 11n),
      event("9", 9n),
      event("10", 10n),
    );

    expect([parts.delivered, parts.advance(0).losses]).toEqual(["a3,b1,10", ""]);
  });

  it.each([
    [2n ** 63n - 9n, ""],
    [2n ** 64n - 1n, "1"],
  ])(
    "applies the snapshot's Lamport time only if it is plausible: %s",
    (eventLamportTime, delivered) => {
      expect(restored({ eventLamportTime }).hear(event("1", 1n)).delivered).toBe(delivered);
    },
  );

  it("records an old event for deduplication without delivering it or creating a session", () => {
    const parts = new Listener();

    parts.userEvents.admit(numbered(A, 1), { kind: "old", ageMs: 0 }, parts.nowMs);
    parts.hear({ ...numbered(A, 1), eventId: undefined });

    expect([parts.delivered, parts.tell()]).toEqual(["", undefined]);
  });

  it("ignores gossiped events while waiting for the join response, since they may be old", () => {
    const parts = new Listener();
    parts.context.firstSync.expectJoin(parts.nowMs);

    parts
      .advance(MAX_HOLD_MS - 1)
      .hear(event("early", 1n))
      .advance(1)
      .hear(event("late", 2n));

    expect(parts.delivered).toBe("late");
  });
});

it.each([
  { kind: "gossip", isAccepted: true },
  { kind: "fetched", isAccepted: false },
] as const)(
  "above MAX_UNCHECKED_TIME, only a gossiped event can advance the clock by a large step: %j",
  (row) => {
    const { context, userEvents } = new SerfParts();
    context.clocks.event.restore(MAX_UNCHECKED_TIME);

    userEvents.admit(event("far", MAX_UNCHECKED_TIME + 1_000n), { kind: row.kind, ageMs: 0 }, 0);

    expect(context.clocks.event.time > MAX_UNCHECKED_TIME + 1_000n).toBe(row.isAccepted);
  },
);
