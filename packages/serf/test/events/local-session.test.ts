import { describe, expect, it } from "vitest";
import { SESSION_ACTIVE_MS, SESSION_IDLE_MS } from "../../src/core/event-retention.ts";
import type { EventId } from "../../src/wire/session-codec.ts";
import { A, B, event, Listener } from "../support/sequenced-events.ts";

class Sender extends Listener {
  constructor() {
    super({ options: { userEventSizeLimit: 9_216, maxQueueDepth: 10 } });
  }

  /** Returns the ID of the most recently sent event. */
  send(name = "n", bytes = 0): EventId | undefined {
    this.userEvents.send(name, new Uint8Array(bytes), false, this.nowMs);
    return this.userEvents.log.events.at(-1)?.eventId;
  }
}

describe("the local session", () => {
  it.each([
    { pauseMs: SESSION_IDLE_MS, isAlone: false, number: 2 },
    { pauseMs: SESSION_IDLE_MS + 1, isAlone: false, number: 1 },
    { pauseMs: SESSION_ACTIVE_MS, isAlone: true, number: 2 },
  ])("is replaced before peers retire it: %j", ({ isAlone, number, pauseMs }) => {
    const sender = new Sender();
    if (isAlone) sender.departed("bar", "left");
    const first = sender.send();

    sender.advance(pauseMs);
    const second = sender.send();

    expect({
      number: second?.number,
      isSameSession: second?.sessionId === first?.sessionId,
    }).toEqual({ number, isSameSession: number === 2 });
  });

  it("is restamped at the first sync, however old it is", () => {
    const sender = new Sender();
    sender.userEvents.localSession.restampAll(sender.nowMs);
    sender.send();

    sender.advance(30_000).userEvents.localSession.restampAll(sender.nowMs);

    const [session] = sender.userEvents.sessions.active(sender.nowMs);
    expect(session?.report(sender.nowMs, sender.nowMs)).toMatchObject({
      proposedOffset: 1,
      lastAgeMs: 0,
    });
  });

  it.each([
    { other: "alive", hasMet: true, count: 1 },
    { other: "dead", hasMet: true, count: 1 },
    { other: "left", hasMet: false, count: 1 },
    { other: "left", hasMet: true, count: 0 },
  ] as const)("needs confirmation unless all peers have left: %j", ({ count, hasMet, other }) => {
    const sender = new Sender();
    if (hasMet) sender.context.firstSync.markSynced(sender.nowMs);
    if (other !== "alive") sender.departed("bar", other);

    sender.send();

    expect(sender.userEvents.localSession.unconfirmedCount).toBe(count);
  });
});

describe("a local event", () => {
  it("is not forwarded again when it returns by gossip", () => {
    const sender = new Sender();
    sender.send();
    const packet = sender.packet();
    sender.context.queues.clear();

    for (const message of packet) sender.receive(message);

    expect({
      sentCount: packet.length,
      forwarded: sender.packet(),
      delivered: sender.delivered,
    }).toEqual({ sentCount: 1, forwarded: [], delivered: "n" });
  });

  it("is held back while unsent events fill half of the gossip queue, unless it goes over TCP", () => {
    const [small, large] = [new Sender(), new Sender()];
    for (const sender of [small, large]) for (const name of "abcde") sender.send(name);

    small.send("f");
    large.send("f", 5_000);
    expect({ small: small.delivered, large: large.delivered }).toEqual({
      small: "a,b,c,d,e",
      large: "a,b,c,d,e,f",
    });

    small.packet();
    expect(small.advance(100).delivered).toBe("a,b,c,d,e,f");
  });

  it("does not overtake a large event, and both are reported as unsent if the member stops first", () => {
    const sender = new Sender();
    sender.send("large", 5_000);
    sender.send("small");
    expect({ delivered: sender.delivered, gossiped: sender.packet() }).toEqual({
      delivered: "large",
      gossiped: [],
    });

    sender.userEvents.stop(sender.nowMs);

    expect(sender.losses).toBe("unsent 2");
  });

  it("counts as large if its event ID pushes it over the packet size", () => {
    const limit = new Sender().context.queues.payloadBytesLimit;
    const sender = new Sender();
    for (const name of "abcde") sender.send(name);

    sender.send("f", limit - 40);

    expect(sender.delivered).toBe("a,b,c,d,e,f");
    expect(sender.userEvents.largeEventSender.isIdle).toBe(false);
  });
});

it.each([
  { state: "alive", isGossiped: true, count: 0 },
  { state: "left", isGossiped: true, count: 0 },
  { state: "left", isGossiped: false, count: 1 },
])(
  "an event is reported as unsent only if it was never gossiped: %j",
  ({ count, isGossiped, state }) => {
    const sender = new Sender();
    Object.assign(sender.swim.localMember, { state });

    sender.send();
    if (isGossiped) sender.context.queues.take(0, 1_400);

    expect(sender.userEvents.stop(sender.nowMs)).toBe(count);
  },
);

describe("an event ID", () => {
  it("includes the sender hash once per 100 ms, and the cluster ID only in the first event", () => {
    const sender = new Sender();
    sender.context.mergeHistory.isNew = false;

    const eventIds = [0, 99, 1].map((ms) => sender.advance(ms).send());

    expect(eventIds.map((one) => Object.keys(one ?? {}))).toEqual([
      ["sessionId", "number", "sender", "originCluster"],
      ["sessionId", "number"],
      ["sessionId", "number", "sender"],
    ]);
  });

  it("starts an independent session after 55 idle minutes", () => {
    const sender = new Sender();

    const numbers = [0, 55 * 60_000, 55 * 60_000 + 1].map(
      (ms) => sender.advance(ms).send()?.number,
    );

    expect(numbers).toEqual([1, 2, 1]);
    expect(sender.userEvents.localSession.session?.report(0, sender.nowMs).hasUncountedLoss).toBe(
      false,
    );
  });
});

describe("a sender that has not reached its seeds", () => {
  /** Creates a member that sent two events a minute ago, and one event 10 s ago. */
  function early(isJoining = true): Sender {
    const sender = new Sender();
    sender.userEvents.localSession.isJoining = isJoining;
    for (const ms of [0, 0, 50_000]) sender.advance(ms).send();
    return sender.advance(10_000);
  }

  const events = ({ nowMs, userEvents }: Sender) =>
    userEvents.log.events.map(({ eventId, receivedMs }) => ({
      ageMs: nowMs - receivedMs,
      isBeforeJoin: eventId?.isBeforeJoin,
    }));

  it("counts as joining for ten minutes after its first sync", () => {
    const { context, nowMs, userEvents } = early();
    context.firstSync.markSynced(nowMs);

    expect(
      [599_999, 600_000].map((ms) => userEvents.localSession.isBeforeJoin(nowMs + ms)),
    ).toEqual([true, false]);
  });

  it.each([
    {
      call: "noteOtherCluster",
      isJoining: true,
      old: { ageMs: 60_000, isBeforeJoin: true },
      recent: { ageMs: 0, isBeforeJoin: true },
    },
    {
      call: "markJoined",
      isJoining: true,
      old: { ageMs: 60_000, isBeforeJoin: true },
      recent: { ageMs: 0, isBeforeJoin: false },
    },
    {
      call: "noteOtherCluster",
      isJoining: false,
      old: { ageMs: 60_000 },
      recent: { ageMs: 10_000 },
    },
    { call: "markJoined", isJoining: false, old: { ageMs: 60_000 }, recent: { ageMs: 10_000 } },
  ] as const)(
    "restamps the pre-join events of the last minute: $call, isJoining $isJoining",
    ({ call, isJoining, old, recent }) => {
      const sender = early(isJoining);
      const { localSession } = sender.userEvents;

      localSession[call](sender.nowMs);

      expect(events(sender)).toEqual([old, old, recent]);
      expect(localSession.session?.report(0, sender.nowMs)).toMatchObject({ beganAgeMs: 60_000 });
    },
  );

  it("does not restamp a session whose last event is over a minute old", () => {
    const { nowMs, userEvents } = early().advance(50_000);

    userEvents.localSession.markJoined(nowMs);

    expect(userEvents.localSession.session?.timestamps.lastMs).toBe(nowMs - 60_000);
  });

  it("gives a new peer the events of the last minute, but none while awaiting its first sync", () => {
    const { context, nowMs, userEvents } = early()
      .advance(1)
      .hear(event(A, 1))
      .hear({ ...event(B, 1), eventId: { sessionId: B, number: 1, isBeforeJoin: true } });
    const begins = (): number[] =>
      userEvents.reports.forJoinResponse(nowMs).map(({ proposedOffset }) => proposedOffset);
    expect(begins()).toEqual([3, 2]);

    context.firstSync.expectJoin(nowMs);

    expect(begins()).toEqual([2]);
  });

  it("can stop waiting for confirmations, with or without events", () => {
    const counts = [early(), new Sender()].map(({ userEvents: { localSession } }) => {
      localSession.confirmAll();
      return localSession.unconfirmedCount;
    });

    expect(counts).toEqual([0, 0]);
  });
});

it("the first event of a new session always includes the sender hash", () => {
  const sender = new Sender();

  sender.hear(event(sender.send()?.sessionId ?? 0, 1_000));

  expect(sender.send()).toMatchObject({ number: 1, sender: expect.any(Number) as number });
});
