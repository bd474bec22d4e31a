import { describe, expect, it } from "vitest";
import {
  EVENT_RETENTION_MS,
  SESSION_ACTIVE_MS,
  START_OFFSET_TIMEOUT_MS,
} from "../../src/core/event-retention.ts";
import { loggedEvent } from "../../src/events/event-log.ts";
import { MAX_PLAUSIBLE_GAP } from "../../src/events/fifo-delivery.ts";
import { SenderSession } from "../../src/events/sender-session.ts";
import type { SnapshotRecorder } from "../../src/serf-context.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";
import { SESSION_LIMIT } from "../../src/wire/session-codec.ts";
import { A, B, event, Listener, series } from "../support/sequenced-events.ts";
import { SerfParts } from "../support/serf-parts.ts";

function member(...events: readonly UserEventMessage[]): Listener {
  return new Listener().hear(...events);
}

describe("events with IDs", () => {
  it("wait only for their predecessor in the same session", () => {
    const parts = member(event(A, 1), event(A, 3), event(B, 1, 9n));
    expect(parts.story()).toEqual(["user a1", "user b1"]);

    parts.receive(event(A, 2));

    expect(parts.story()).toEqual(["user a1", "user b1", "user a2", "user a3"]);
  });

  it("skip a gap after a minute, count the loss, and never deliver the missing events late", () => {
    const parts = member(event(A, 1), event(A, 4), event(A, 6)).advance(EVENT_RETENTION_MS - 1_000);
    expect(parts.story()).toEqual(["user a1"]);

    parts.advance(4_000).receive(event(A, 2));

    expect(parts.story()).toEqual(["user a1", "user a4", "user a6"]);
    expect(parts.reported("events-lost")).toMatchObject([{ cause: "missed", count: 3 }]);
  });

  it("are accepted whatever their Lamport time", () => {
    const parts = member();
    parts.userEvents.raiseMinimumTime(100n);

    parts.receive(event(A, 1, 1n)).receive(event(A, 2, 2n ** 64n - 1n));

    expect(parts.story()).toEqual(["user a1", "user a2"]);
    expect(parts.context.clocks.event.time).toBe(2n);
  });

  it("are distinct even if only their sessions differ", () => {
    const parts = member(event(A, 1), { ...event(A, 1), eventId: { sessionId: B, number: 1 } });

    expect(parts.story()).toEqual(["user a1", "user a1"]);
    expect(parts.packet()).toHaveLength(2);
  });

  it.each([
    ["plain, numbered", 1],
    ["numbered, plain", 1],
    ["plain, numbered, equal", 2],
    ["numbered, plain, equal, plain", 2],
  ])("are deduplicated against one copy without an ID: %s", (order, count) => {
    const copies: Record<string, UserEventMessage> = {
      numbered: event(A, 1),
      plain: { ...event(A, 1), eventId: undefined },
      equal: { ...event(A, 1), eventId: { sessionId: B, number: 1 } },
    };

    const parts = member(...order.split(", ").map((name) => copies[name] as UserEventMessage));

    expect(parts.story()).toHaveLength(count);
  });

  it("are delivered in slices when a thousand are ready at once", () => {
    const parts = member(event(A, 1), ...series(3, 1_002), event(A, 2));

    expect(parts.events.length).toBeLessThan(500);
    // Three timers are pending: one delivers the next slice of events, one belongs to the event
    // log, and one to anti-entropy.
    expect(parts.context.timers.size).toBe(3);
    expect(parts.advance(200).events).toHaveLength(1_002);
  });

  it("bypass slicing when the ready queue exceeds the log's byte limit", () => {
    const parts = new Listener({ options: { eventBufferBytesLimit: 10_000 } });

    parts.hear(...series(1, 500));

    expect(parts.events.length).toBeGreaterThan(400);
    expect(parts.events.length).toBeLessThan(500);
  });

  it("are flushed on shutdown if they are in order, and losses are reported", () => {
    const parts = member(...series(1, 300), event(A, 302), event(A, 304));
    parts.learn({ end: 305, goneBelow: 302 });

    parts.userEvents.stop(parts.nowMs);

    expect([parts.settle().events.length, parts.losses]).toEqual([301, "missed 1"]);
    expect(parts.advance(1_000).losses).toBe("missed 1");
  });

  it("are delivered and evicted even after their session has been evicted", () => {
    const parts = new Listener({ options: { eventBufferSlots: 1 } }).hear(...series(1, 300));
    const { log, sessions } = parts.userEvents;

    for (const session of sessions.active(parts.nowMs)) sessions.retire(session);
    for (let id = 100; id < 100 + SESSION_LIMIT; id += 1)
      sessions.retire(new SenderSession(id, parts.nowMs));

    expect([parts.advance(2 * EVENT_RETENTION_MS).events.length, log.events.length]).toEqual([
      300, 1,
    ]);
  });

  it("are logged and forwarded only once, despite duplicates", () => {
    const parts = member(event(A, 1), event(A, 3), event(B, 1), event(B, 0), event(0xc, 0));
    expect(parts.packet()).toHaveLength(3);
    parts.context.queues.clear();

    parts.hear(event(A, 1), event(A, 3));

    expect([parts.packet(), parts.userEvents.log.events.length]).toEqual([[], 3]);
  });

  it("are counted in metrics by name, and leave no timer behind once a gap is filled", () => {
    const measured: unknown[] = [];
    const parts = new Listener({ environment: { measure: (...all) => void measured.push(all) } });

    parts.hear(event(A, 2), event(A, 1)).advance(10_000);

    expect(measured).toContainEqual(["user-event", 1, "a2"]);
    expect(parts.context.timers.nextDueMs).toBe(Infinity);
  });

  it("have their IDs ignored by a member that uses standard gossip", () => {
    const advertiseEndpoint = { address: "10.0.0.1", port: 7_946 };
    const parts = new Listener({ options: { swim: { advertiseEndpoint, eagerGossip: false } } });

    expect(parts.hear(event(A, 3), event(A, 2)).delivered).toBe("a3,a2");
  });

  it("start a new session if a faulty peer uses the local session's sequence numbers", () => {
    const parts = member();
    const send = (): number => {
      parts.userEvents.send("deploy", undefined, false, parts.nowMs);
      return parts.userEvents.localSession.session?.id ?? 0;
    };
    const sessionId = send();

    parts.receive(event(sessionId, 1_000));

    expect(send()).not.toBe(sessionId);
    expect(parts.settle().story()).toEqual(["user deploy", "user deploy"]);
  });
});

it.each([
  { sender: "its own cluster", got: "a1" },
  { sender: "a cluster that it has just met", got: "" },
  { sender: "an unknown cluster", got: "" },
  { sender: "before its arrival", got: "" },
  { sender: "anywhere, while it is alone", got: "" },
])(
  "a session's first event from $sender results in the immediate deliveries $got",
  ({ got, sender }) => {
    const parts = sender.endsWith("alone") ? new SerfParts() : new Listener();
    const { joinTimes } = parts.userEvents;
    const meet = (cluster: number) =>
      joinTimes.mergePeerHistory(
        { cluster, isNew: false, clusters: [{ cluster, ageMs: Infinity }] },
        { name: "bar", sinceMs: parts.nowMs, listsSessions: true },
        parts.nowMs,
      );
    for (const cluster of [5, 6]) meet(cluster);
    joinTimes.recordJoin(sender.startsWith("before") ? 9n : 1n);
    const originCluster = sender.endsWith("met") ? 6 : sender.includes("unknown") ? 7 : 5;

    parts.receive({ ...event(A, 1), eventId: { sessionId: A, number: 1, originCluster } });

    expect(parts.story().join().replace("user ", "")).toBe(got);
  },
);

describe("a session whose first event was not received", () => {
  it.each([
    { heard: [3, 4], proposedOffset: 2, expected: "a2,a3,a4" },
    { heard: [3, 4], proposedOffset: 0, expected: "a1,a2,a3,a4" },
    { heard: [4, 3], proposedOffset: 5, expected: "" },
    { heard: [], proposedOffset: 4, expected: "a4" },
    { heard: [], proposedOffset: 9, expected: "" },
  ])("starts at the offset that a peer reports, regardless of buffered events: %j", (row) => {
    const parts = member(...row.heard.map((number) => event(A, number)));
    expect(parts.delivered).toBe("");

    parts
      .learn({ proposedOffset: row.proposedOffset, end: 5 })
      .learn({ proposedOffset: 1, end: 5 });
    parts.hear(...series(1, 4)).advance(1_000);

    expect([parts.delivered, parts.losses]).toEqual([row.expected, ""]);
    expect(parts.hear(event(A, 5)).delivered).toMatch(/a5$/);
  });

  it("reports a loss after 65 s without a start offset, then delivers new events but proposes no offset", () => {
    const parts = member(event(A, 4), event(A, 3));
    expect(parts.advance(START_OFFSET_TIMEOUT_MS - 1).losses).toBe("");

    parts.advance(1).hear(event(A, 1), event(A, 5));

    expect([parts.delivered, parts.losses]).toEqual(["a5", "missed 1+"]);
    expect(parts.userEvents.sessions.active(parts.nowMs)).toEqual([]);
    expect(parts.learn({ end: 6 }).userEvents.sessions.active(parts.nowMs)).toHaveLength(1);
  });

  it.each([
    { isToldBetter: true, delivered: "a1", losses: "" },
    { isToldBetter: false, delivered: "", losses: "missed 1+" },
  ])(
    "trusts timestamps over a Lamport time that looks old: %j",
    ({ delivered, isToldBetter, losses }) => {
      const parts = member();
      parts.userEvents.joinTimes.recordJoin(9n);
      parts.hear(event(A, 1)).learn({ end: 2, lastTime: 1n, beganAgeMs: Infinity });

      if (isToldBetter) parts.learn({ end: 2, lastTime: 1n });

      expect([parts.advance(2 * START_OFFSET_TIMEOUT_MS).delivered, parts.losses]).toEqual([
        delivered,
        losses,
      ]);
    },
  );

  it("still delivers events that also arrived without an ID", () => {
    const parts = member(event(A, 3), event(A, 4), { ...event(A, 4), eventId: undefined });
    expect(parts.delivered).toBe("");

    parts.advance(START_OFFSET_TIMEOUT_MS + 1_000).hear({ ...event(A, 4), eventId: undefined });

    expect([parts.delivered, parts.losses]).toEqual(["a4", "missed 1+"]);
  });

  it("reports no loss on timeout if the join response listed the events as old", () => {
    const parts = member();
    parts.userEvents.admit(event(A, 3), { kind: "old", ageMs: Infinity }, parts.nowMs);

    parts.hear(event(A, 3)).advance(2 * START_OFFSET_TIMEOUT_MS);

    expect([parts.delivered, parts.losses]).toEqual(["", ""]);
  });

  it.each([
    { hasUncountedLoss: false, losses: "" },
    { hasUncountedLoss: true, losses: "missed 1+" },
  ])("can report a loss of unknown size: %j", ({ losses, ...fields }) => {
    expect(
      member()
        .learn({ ...fields, end: 2 })
        .advance(0).losses,
    ).toBe(losses);
  });

  it("yields an unsure start offset for a peer that joined earlier", () => {
    const parts = member().learn({
      proposedOffset: 5,
      end: 5,
      beganAgeMs: 9_000,
      lastAgeMs: 2_000,
    });

    expect([parts.tell(1_000)?.hasUncountedLoss, parts.tell(3_000)?.hasUncountedLoss]).toEqual([
      false,
      true,
    ]);
  });
});

describe("a session report", () => {
  const report = { originCluster: 5, end: 3, beganAgeMs: 900, lastAgeMs: 200, lastTime: 2n };
  const later = { originCluster: 6, end: 4, beganAgeMs: 1, lastAgeMs: 7, lastTime: 3n };

  it("takes the origin and start time from the first report, and the end from the latest update", () => {
    const parts = member(event(B, 1, 9n), event(A, 2)).learn({ ...report, end: 2 });
    expect(parts.tell()).toMatchObject({ ...report, lastAgeMs: 0 });

    parts
      .learn({ ...later, end: 3 })
      .advance(50)
      .hear(event(A, 1));
    expect(parts.tell()).toMatchObject({ ...report, beganAgeMs: 950, lastAgeMs: 50 });

    expect(parts.learn(later).tell()).toMatchObject({
      ...later,
      originCluster: 5,
      beganAgeMs: 950,
    });
  });

  it("is replaced for a retired session only if the end has advanced", () => {
    const parts = member(event(B, 1, 9n))
      .learn(report)
      .hear(event(A, 1), event(A, 2));
    expect(parts.advance(SESSION_ACTIVE_MS + 1).userEvents.sessions.active(parts.nowMs)).toEqual(
      [],
    );

    parts.learn({ ...later, end: 2 }).learn({ ...later, end: 3 });
    expect(parts.userEvents.sessions.active(parts.nowMs)).toEqual([]);

    expect(parts.learn(later).tell()).toMatchObject({ ...later, next: 3 });
    expect(parts.userEvents.sessions.active(parts.nowMs)).toHaveLength(1);
  });

  it("is replaced for a session from the snapshot, but the end never decreases", () => {
    const parts = member(event(B, 1, 9n));
    parts.userEvents.sessions.restore(
      SenderSession.fromSnapshot({ id: A, next: 3, lastTime: 1n }, 5, parts.nowMs),
    );

    parts.learn({ ...later, end: 2 });

    expect(parts.tell()).toMatchObject({ ...later, end: 3, next: 3 });
    expect(parts.userEvents.sessions.active(parts.nowMs)).toHaveLength(2);
  });

  it("never has a Lamport time ahead of the local clock", () => {
    const parts = member(event(A, 1, 4n), event(A, 2, 2n ** 63n)).learn({ end: 9, lastTime: 5n });

    expect(parts.tell()?.lastTime).toBe(4n);
  });

  it.each([
    { fetched: [event(A, 2, 7n), event(A, 3, 9n)], lastTime: 9n },
    { fetched: [event(A, 3, 9n), event(A, 2, 7n)], lastTime: 9n },
    { fetched: [event(A, 2, 7n), event(A, 3, 2n ** 63n)], lastTime: 7n },
  ])("has the Lamport time of events that arrive after their report (%#)", (situation) => {
    const parts = member(event(A, 1, 4n)).learn({ end: 4, lastTime: 9n });

    parts.hear(...situation.fetched);

    expect(parts.tell()?.lastTime).toBe(situation.lastTime);
  });
});

describe("events that a peer has evicted", () => {
  it("are skipped immediately, while later events are still awaited", () => {
    const parts = member(...[1, 3, 5, 7].map((number) => event(A, number)));

    parts.learn({ end: 8, goneBelow: 5 }).advance(0);

    expect([parts.delivered, parts.losses]).toEqual(["a1,a3,a5", "missed 2"]);
    expect(parts.hear(event(A, 6)).delivered).toBe("a1,a3,a5,a6,a7");
  });

  it("are reported together, once a second at most", () => {
    const parts = member(event(A, 1));
    const lose = (goneBelow: number) => parts.learn({ end: 99, goneBelow }).advance(0);

    lose(3);
    const timerCount = lose(5).context.timers.size;
    parts.learn({ id: B, hasUncountedLoss: true });
    expect([lose(8).advance(999).losses, timerCount]).toEqual(["missed 1", 2]);

    expect(parts.context.timers.size).toBe(timerCount);
    expect(parts.advance(1).losses).toBe("missed 1,missed 5+");
  });

  it.each([
    { heard: [3], hasUncountedLoss: [true, false, false] },
    { heard: [], hasUncountedLoss: [true, true, false] },
  ])(
    "are assumed to predate the next buffered event, or else the session's last event: %j",
    ({ heard, hasUncountedLoss }) => {
      const parts = member(event(A, 1)).advance(20);
      parts.hear(...heard.map((number) => event(A, number))).advance(20);

      parts.learn({ end: 9, goneBelow: 3 }).advance(20);

      expect([50, 30, 10].map((ageMs) => parts.tell(ageMs)?.hasUncountedLoss)).toEqual(
        hasUncountedLoss,
      );
    },
  );
});

describe("a faulty member", () => {
  it.each([
    { count: MAX_PLAUSIBLE_GAP, losses: `missed ${MAX_PLAUSIBLE_GAP}`, jumps: [] },
    { count: 2 ** 32 - 3, losses: "missed 1+", jumps: [{ from: 2, to: 2 ** 32 - 1 }] },
  ])("cannot cause a report of billions of lost events: %j", ({ count, jumps, losses }) => {
    const parts = member(event(A, 1)).learn({ end: 2 + count, goneBelow: 2 + count });

    expect(parts.advance(0).losses).toBe(losses);
    expect(parts.reported("event-numbers-jumped")).toMatchObject(jumps);
  });
});

describe("the position in the snapshot", () => {
  it("advances past old, delivered and lost events", () => {
    const parts = member()
      .learn({ proposedOffset: 3, end: 3 })
      .hear(event(A, 3, 8n));

    parts
      .learn({ end: 6, goneBelow: 6, lastTime: 8n })
      .hear({ ...event(A, 9), eventId: undefined });

    expect(parts.positions).toEqual([
      { id: A, next: 3, lastTime: 0n, home: 77 },
      { id: A, next: 4, lastTime: 8n, home: 77 },
      { id: A, next: 6, lastTime: 8n, home: 77 },
    ]);
  });

  it("never passes an event that is queued for delivery", () => {
    const parts = member(...series(1, 300)).learn({ end: 400, goneBelow: 400 });

    expect(parts.positions.at(-1)?.next).toBe(parts.events.length + 1);
  });
});

describe("the event clock in the snapshot", () => {
  function recording(): { readonly parts: Listener; readonly saved: readonly string[] } {
    const saved: string[] = [];
    const snapshot: Partial<SnapshotRecorder> = {
      record: (one) => void (one.kind === "user" && saved.push(`event ${one.lamportTime}`)),
      recordSkip: (time) => void saved.push(`skip ${time}`),
    };
    const parts = new Listener({ environment: { snapshot } });
    parts.context.witness("event", 20n, "private");
    return { parts, saved };
  }

  it.each([
    { skipped: "old events", report: { proposedOffset: 3 }, saved: ["skip 8"] },
    { skipped: "lost events", report: { goneBelow: 3 }, saved: ["skip 8"] },
    { skipped: "only the first event", report: { proposedOffset: 2 }, saved: [] },
  ])("records $saved after a skip of $skipped", ({ report, saved: expected }) => {
    const { parts, saved } = recording();

    parts.learn({ end: 3, lastTime: 8n, ...report });

    expect(saved).toEqual(expected);
  });

  it("never passes an event that is queued for delivery", () => {
    const { parts, saved } = recording();

    parts.userEvents.delivery.batch(parts.nowMs, () => {
      parts.learn({}).hear(event(A, 1, 5n));
      parts.learn({ id: B, proposedOffset: 3, end: 3, lastTime: 8n });
    });

    expect(saved).toEqual(["event 5", "skip 8"]);
  });
});

describe("session edge cases", () => {
  const { bytes } = loggedEvent(event(A, 1), 0);
  const small = { options: { eventBufferBytesLimit: 2.5 * bytes } };

  it("an event that fills a gap does not mark the table as changed", () => {
    const parts = member(event(A, 1), event(A, 3)).advance(50).hear(event(A, 2));

    expect(parts.nowMs - parts.userEvents.sessions.changedMs).toBe(50);
  });

  it("the first report sets the timestamp of the last event, even if gossip delivered the event", () => {
    expect(member(event(A, 2)).learn({ end: 3, lastAgeMs: 700 }).tell()?.lastAgeMs).toBe(700);
  });

  it("a full log abandons the start offset request", () => {
    expect(new Listener(small).hear(...series(2, 5)).advance(0).losses).toBe("missed 1+");
  });

  it("an evicted event from before its sender's join is not reported as gone", () => {
    const early = { ...event(A, 1), eventId: { sessionId: A, number: 1, isBeforeJoin: true } };

    expect(
      new Listener(small)
        .hear(early)
        .advance(20_000)
        .hear(...series(2, 3))
        .tell()?.goneBelow,
    ).toBe(1);
  });

  it("the first event's position is saved once, and an unknown cluster ID is omitted", () => {
    expect(member(event(A, 1)).positions).toHaveLength(1);
    expect(member().learn({ originCluster: 0 }).positions).toEqual([
      { id: A, next: 1, lastTime: 0n },
    ]);
  });
});

describe("a session without timestamps", () => {
  const restored = { beganAgeMs: Infinity, lastTime: 8n };

  it.each([
    { told: restored, next: undefined },
    { told: { ...restored, lastTime: 9n }, next: 1 },
    { told: { ...restored, proposedOffset: 3 }, next: 3 },
    { told: { ...restored, lastAgeMs: SESSION_ACTIVE_MS }, next: undefined },
    { told: { lastTime: 8n, lastAgeMs: SESSION_ACTIVE_MS }, next: 1 },
    { told: { lastTime: 8n, lastAgeMs: SESSION_ACTIVE_MS + 1 }, next: 3 },
  ])(
    "is skipped if its Lamport time predates the join and no peer can have timestamps: %#",
    ({ next, told }) => {
      const parts = member();
      parts.userEvents.joinTimes.recordJoin(9n);

      const session = parts.learn({ end: 3, ...told }).userEvents.sessions.find(A);

      expect(session?.isReportable === true ? session.window.next : undefined).toBe(next);
    },
  );
});

it("a fully skipped session has the age of its last event, even if that event never arrived", () => {
  expect(member().learn({ end: 5, beganAgeMs: 900, lastAgeMs: 200 }).tell()?.skippedAgeMs).toBe(
    200,
  );
});
