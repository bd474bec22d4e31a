import { describe, expect, it } from "vitest";
import { SESSION_ACTIVE_MS } from "../../src/core/event-retention.ts";
import { SESSION_IDLE_MS } from "../../src/events/local-session.ts";
import type { EventId } from "../../src/wire/session-codec.ts";
import { A, B, event, Listener } from "../support/sequenced-events.ts";

class Sender extends Listener {
  constructor() {
    super({ options: { userEventSizeLimit: 9_216, maxQueueDepth: 10 } });
  }

  /** @returns the serial of the latest event that has left. */
  send(name = "n", bytes = 0): EventId | undefined {
    this.userEvents.send(name, new Uint8Array(bytes), false, this.nowMs);
    return this.userEvents.log.events.at(-1)?.serial;
  }
}

describe("the run of a sender", () => {
  it.each([
    { pauseMs: SESSION_IDLE_MS, isAlone: false, number: 2 },
    { pauseMs: SESSION_IDLE_MS + 1, isAlone: false, number: 1 },
    { pauseMs: SESSION_ACTIVE_MS, isAlone: true, number: 2 },
  ])("ends before others retire it: %j", ({ isAlone, number, pauseMs }) => {
    const sender = new Sender();
    if (isAlone) sender.departed("bar", "left");
    const first = sender.send();

    sender.advance(pauseMs);
    const second = sender.send();

    expect([second?.number, second?.run === first?.run]).toEqual([number, number === 2]);
  });

  it("counts as sent at the first meeting, however long ago it began", () => {
    const sender = new Sender();
    sender.userEvents.localSession.restampAll(sender.nowMs);
    sender.send();

    sender.advance(30_000).userEvents.localSession.restampAll(sender.nowMs);

    const [run] = sender.userEvents.runs.active(sender.nowMs);
    expect(run?.report(sender.nowMs, sender.nowMs)).toMatchObject({ begin: 1, lastAgeMs: 0 });
  });

  it.each([
    { other: "alive", hasMet: true, count: 1 },
    { other: "dead", hasMet: true, count: 1 },
    { other: "left", hasMet: false, count: 1 },
    { other: "left", hasMet: true, count: 0 },
  ] as const)("awaits no receipt only if all others have left: %j", ({ count, hasMet, other }) => {
    const sender = new Sender();
    if (hasMet) sender.context.firstSync.markSynced(sender.nowMs);
    if (other !== "alive") sender.departed("bar", other);

    sender.send();

    expect(sender.userEvents.localSession.unconfirmedCount).toBe(count);
  });
});

describe("an own event", () => {
  it("is not passed on again when gossip brings it back", () => {
    const sender = new Sender();
    sender.send();
    const told = sender.packet();
    sender.context.queues.clear();

    for (const message of told) sender.receive(message);

    expect([told.length, sender.packet(), sender.delivered]).toEqual([1, [], "n"]);
  });

  it("waits while half of the queue for gossip has not been sent, unless it goes over TCP", () => {
    const [small, large] = [new Sender(), new Sender()];
    for (const sender of [small, large]) for (const name of "abcde") sender.send(name);

    small.send("f");
    large.send("f", 5_000);
    expect([small.delivered, large.delivered]).toEqual(["a,b,c,d,e", "a,b,c,d,e,f"]);

    small.packet();
    expect(small.advance(100).delivered).toBe("a,b,c,d,e,f");
  });

  it("does not overtake a large one, and both are reported if the member stops first", () => {
    const sender = new Sender();
    sender.send("large", 5_000);
    sender.send("small");
    expect([sender.delivered, sender.packet()]).toEqual(["large", []]);

    sender.userEvents.stop(sender.nowMs);

    expect(sender.losses).toBe("unsent 2");
  });

  it("is large also if only its serial makes it so", () => {
    const limit = new Sender().context.queues.payloadBytesLimit;
    const sender = new Sender();
    for (const name of "abcde") sender.send(name);

    sender.send("f", limit - 40);

    expect([sender.delivered, sender.userEvents.largeEventSender.isIdle]).toEqual([
      "a,b,c,d,e,f",
      false,
    ]);
  });
});

it.each([
  { state: "alive", count: 0 },
  { state: "left", count: 1 },
])("an event is reported as unsent if its sender had left before: %j", ({ count, state }) => {
  const sender = new Sender();
  Object.assign(sender.swim.localMember, { state });

  sender.send();

  expect(sender.userEvents.stop(sender.nowMs)).toBe(count);
});

describe("a serial", () => {
  it("names the sender at first and then once in 100 ms, and the cluster only at first", () => {
    const sender = new Sender();
    sender.context.lineage.isNew = false;

    const serials = [0, 99, 1].map((ms) => sender.advance(ms).send());

    expect(serials.map((one) => Object.keys(one ?? {}).join())).toEqual([
      "run,number,sender,originCluster",
      "run,number",
      "run,number,sender",
    ]);
  });

  it("begins a run that stands for no other, after 55 minutes of silence", () => {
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

describe("a sender on its way to its cluster", () => {
  /** It has sent two events a minute ago, and one 10 s ago. */
  function early(isJoining = true): Sender {
    const sender = new Sender();
    sender.userEvents.localSession.isJoining = isJoining;
    for (const ms of [0, 0, 50_000]) sender.advance(ms).send();
    return sender.advance(10_000);
  }

  const events = ({ nowMs, userEvents }: Sender): string =>
    userEvents.log.events
      .map((one) => `${nowMs - one.receivedMs} ${one.serial?.isBeforeJoin}`)
      .join();

  it("is early for ten minutes after it has got company", () => {
    const { context, nowMs, userEvents } = early();
    context.firstSync.markSynced(nowMs);

    expect(
      [599_999, 600_000].map((ms) => userEvents.localSession.isBeforeJoin(nowMs + ms)),
    ).toEqual([true, false]);
  });

  it.each([
    ["noteOtherCluster", true, "60000 true,60000 true,0 true"],
    ["markJoined", true, "60000 true,60000 true,0 false"],
    ["noteOtherCluster", false, "60000 undefined,60000 undefined,10000 undefined"],
    ["markJoined", false, "60000 undefined,60000 undefined,10000 undefined"],
  ] as const)(
    "dates the early events of the last minute anew: %s, %s",
    (call, isBeforeJoin, expected) => {
      const sender = early(isBeforeJoin);
      const { localSession: own } = sender.userEvents;

      own[call](sender.nowMs);

      expect([events(sender), own.session?.report(0, sender.nowMs).beganAgeMs]).toEqual([
        expected,
        60_000,
      ]);
    },
  );

  it("keeps the date of a run that has ended before that minute", () => {
    const { nowMs, userEvents } = early().advance(50_000);

    userEvents.localSession.markJoined(nowMs);

    expect(userEvents.localSession.session?.timestamps.lastMs).toBe(nowMs - 60_000);
  });

  it("gives a newcomer the events of that minute, but none while it awaits its first meeting", () => {
    const { context, nowMs, userEvents } = early()
      .advance(1)
      .hear(event(A, 1))
      .hear({ ...event(B, 1), serial: { run: B, number: 1, isBeforeJoin: true } });
    const begins = (): number[] =>
      userEvents.reports.forJoinResponse(nowMs).map(({ begin }) => begin);
    expect(begins()).toEqual([3, 2]);

    context.firstSync.expectJoin(nowMs);

    expect(begins()).toEqual([2]);
  });

  it("may stop waiting for receipts, with or without events", () => {
    const counts = [early(), new Sender()].map(({ userEvents: { localSession: own } }) => {
      own.confirmAll();
      return own.unconfirmedCount;
    });

    expect(counts).toEqual([0, 0]);
  });
});

it("a new run names its sender, however soon it follows the last one", () => {
  const sender = new Sender();

  sender.hear(event(sender.send()?.run ?? 0, 1_000));

  expect(sender.send()).toMatchObject({ number: 1, sender: expect.any(Number) as number });
});
