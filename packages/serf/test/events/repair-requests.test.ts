/** Tests one member's anti-entropy messages. `event-repair.test.ts` tests two members together. */
import { describe, expect, it } from "vitest";
import { EVENT_RETENTION_MS } from "../../src/core/event-retention.ts";
import { JOIN_PROPAGATION_MS } from "../../src/core/first-sync-barrier.ts";
import { nameHash } from "../../src/core/random-id.ts";
import { ROUND_MS } from "../../src/events/event-repair.ts";
import { SenderSession } from "../../src/events/sender-session.ts";
import {
  RESPONSE_BYTES,
  decodeRepairMessage,
  RANGE_LIMIT,
  REPAIR_EVENT_LIMIT,
  type RepairResponse,
  type RepairRequest,
  type RepairMessage,
} from "../../src/wire/repair-codec.ts";
import {
  SESSION_LIMIT,
  type MergeHistoryReport,
  type SessionReport,
} from "../../src/wire/session-codec.ts";
import { A, B, event, Listener } from "../support/sequenced-events.ts";
import { swimMember } from "../support/scripted-swim.ts";
import { SerfParts, type SerfPartsSetup } from "../support/serf-parts.ts";

const NOTHING = { arrivalAgeMs: 0, buckets: 0, known: [], wanted: [], unknown: [], stamp: 0 };
const PEER = { name: "bar", sinceMs: Infinity, listsSessions: true };

/** A member that joined a minute ago and has the peer `bar` as its anti-entropy partner. */
class Member extends Listener {
  readonly repair = this.userEvents.repair;
  readonly mergeHistory: MergeHistoryReport;

  constructor(setup?: SerfPartsSetup) {
    super(setup);
    this.context.firstSync.markSynced(this.nowMs);
    this.context.mergeHistory.isNew = false;
    this.mergeHistory = this.context.mergeHistory.report("response", this.nowMs);
    this.advance(60_000).answered([]);
  }

  handle(message: RepairMessage): this {
    this.userEvents.handleRepair(message, this.nowMs);
    return this;
  }

  answered(sessions: readonly SessionReport[], from = "bar", stamp = 0): this {
    return this.handle({
      kind: "response",
      from,
      mergeHistory: this.mergeHistory,
      stamp,
      sessions,
      events: [],
    });
  }

  /** Returns the anti-entropy messages that the member has sent since the previous call. */
  said(): (RepairMessage | undefined)[] {
    return this.swim.sent.splice(0).map(({ payload }) => decodeRepairMessage(payload));
  }

  ask(request: Partial<RepairRequest>): RepairResponse | undefined {
    this.handle({
      kind: "request",
      from: "bar",
      mergeHistory: this.mergeHistory,
      ...NOTHING,
      ...request,
    });
    return this.said().find((message) => message?.kind === "response");
  }

  /** Receives the given events of session A as if anti-entropy had fetched them at age `ageMs`. */
  fetched(ageMs: number, ...numbers: readonly number[]): this {
    for (const number of numbers) {
      this.userEvents.admit(event(A, number), { kind: "fetched", ageMs }, this.nowMs);
    }
    return this;
  }
}

function range(first: number, end: number, sessionId = A): RepairRequest["wanted"][number] {
  return { sessionId, first, end };
}

describe("a member with a gap", () => {
  it("waits one round for gossip, then requests exactly the missing events", () => {
    const member = new Member().hear(...[1, 4, 5, 7].map((number) => event(A, number)));
    member.hear(event(A, 9), event(B, 1));
    expect(member.advance(ROUND_MS - 1).said()).toEqual([]);

    expect(member.advance(1).said()).toMatchObject([{ buckets: 0, wanted: [range(2, 4)] }]);
    expect(member.advance(ROUND_MS).said()).toMatchObject([
      { arrivalAgeMs: 60_000 + 2 * ROUND_MS, wanted: [range(2, 4), range(6, 7), range(8, 9)] },
    ]);
  });

  it("sends no request if gossip closes the gap in time, even if a newer gap has opened", () => {
    const member = new Member().hear(event(A, 1), event(A, 3), event(A, 2), event(A, 5));

    expect(member.advance(ROUND_MS).said()).toEqual([]);
  });

  it("backs off to every fifth round after ten rounds, and resets the backoff for the next gap", () => {
    const member = new Member().hear(event(A, 1), event(A, 3));
    const rounds = (length: number): string =>
      Array.from({ length }, () => member.advance(ROUND_MS).said().length).join("");

    expect(rounds(21)).toBe("111111111100001000010");
    member.hear(event(A, 2), event(A, 5));
    expect(rounds(3)).toBe("011");
  });

  it("requests a backed-off gap together with another sender's new gap", () => {
    const member = new Member().hear(event(A, 1), event(A, 3)).advance(15 * ROUND_MS);

    member.hear(event(B, 1), event(B, 3)).advance(ROUND_MS).said();

    expect(member.advance(ROUND_MS).said()).toMatchObject([
      { wanted: [range(2, 3, B), range(2, 3)] },
    ]);
  });

  it("skips only the events that have been missing for a minute", () => {
    const member = new Member().learn({ end: 4 });
    member.userEvents.repair.scheduleRound(member.nowMs);

    expect(member.advance(EVENT_RETENTION_MS - 1).learn({ end: 9 }).losses).toBe("");
    expect(member.advance(1).losses).toBe("missed 3");
  });

  it("keeps requesting a gap for a minute, even if the next event was already old on arrival", () => {
    const member = new Member().fetched(EVENT_RETENTION_MS, 1, 3).fetched(0, 5);

    expect([member.advance(10 * ROUND_MS).delivered, member.said().length]).toEqual(["a1", 10]);
    expect(member.advance(EVENT_RETENTION_MS - 15 * ROUND_MS).delivered).toBe("a1");
    expect(member.advance(20 * ROUND_MS).delivered).toBe("a1,a3,a5");
  });

  it("requests only the report of a session with an unknown start offset", () => {
    const member = new Member().hear(event(A, 3), event(A + 32, 1), event(B, 1));

    expect(member.advance(ROUND_MS).said()).toMatchObject([
      { buckets: 0, known: [], wanted: [], unknown: [A] },
    ]);
  });

  it("alternates between the sender and other peers, even if the sender is not yet a partner", () => {
    const eventId = { sessionId: A, number: 3, sender: nameHash("quiet") };
    const member = new Member().joined("quiet").hear({ ...event(A, 3), eventId });

    member.advance(4 * ROUND_MS);

    expect(member.swim.sent.map(({ recipient }) => recipient.name).join()).toBe(
      "quiet,bar,quiet,bar",
    );
  });

  it.each([
    { answer: "a prompt", lateMs: 500, shift: 0, delivered: "a3" },
    { answer: "a late", lateMs: 9_000, shift: 0, delivered: "" },
    { answer: "another member's", lateMs: 0, shift: 1e9, delivered: "" },
  ])("delivers $delivered after $answer start offset response", ({ delivered, lateMs, shift }) => {
    const member = new Member().hear(event(A, 3));
    const { stamp } = member.advance(ROUND_MS).said()[0] as RepairRequest;
    const report = { ...(member.tell() as SessionReport), proposedOffset: 3 };

    member.advance(lateMs).answered([report], "bar", stamp + shift);

    expect(member.delivered).toBe(delivered);
  });

  it("requests only the first ranges if there are too many gaps", () => {
    const member = new Member();
    for (const sessionId of [A, B]) {
      for (let index = 0; index < 200; index += 1) member.hear(event(sessionId, 2 * index + 1));
    }

    const [, request] = member.advance(2 * ROUND_MS).said();

    expect(request?.kind === "request" && request.wanted.length).toBe(RANGE_LIMIT);
  });

  it("stops requesting a session that has been evicted", () => {
    const member = new Member().hear(event(A, 1), event(A, 3));
    const { sessions } = member.userEvents;
    for (const session of sessions.active(member.nowMs)) sessions.retire(session);
    for (let id = 100; id < 100 + SESSION_LIMIT; id += 1)
      sessions.retire(new SenderSession(id, member.nowMs));

    member.advance(ROUND_MS).said();

    expect(member.advance(10 * ROUND_MS).said()).toEqual([]);
  });
});

it("chooses a live partner, and the most recent partner more than half of the time", () => {
  const member = new Member();
  for (const name of ["dead", "suspect", "silent"]) member.joined(name);
  for (const name of ["suspect", "bar", "dead", "self", "stranger"]) member.answered([], name);
  member.departed("dead").swim.memberStates.set("suspect", "suspect");

  const names = Array.from({ length: 200 }, () => member.repair.partners.choose()?.name);

  expect(new Set(names)).toEqual(new Set(["suspect", "bar"]));
  expect(names.filter((name) => name === "bar").length / 200).toBeCloseTo(0.75, 1);
});

describe("a digest", () => {
  const digestOf = (member: Member) => ({ ...member.repair.digest(member.nowMs), from: "bar" });

  it("triggers a request if a bucket or the cluster ID differs", () => {
    const member = new Member().hear(event(A, 1));
    const before = digestOf(member);
    expect(member.handle(before).said()).toEqual([]);
    expect(member.handle({ ...before, cluster: 9 }).said()).toMatchObject([{ buckets: 0 }]);

    member.hear(event(B, 1)).handle(before);

    expect(member.said()).toMatchObject([{ buckets: 1 << B, known: [{ sessionId: B, end: 2 }] }]);
  });

  it("is ignored without a cluster ID, as is a request", () => {
    const member = new Member();

    expect(member.handle({ ...digestOf(member), cluster: 0 }).said()).toEqual([]);
    expect(member.ask({ mergeHistory: { ...member.mergeHistory, cluster: 0 } })).toBeUndefined();
  });

  it("uses a new salt every second", () => {
    const member = new Member();
    const salts = [0, 999, 1].map((ms) => digestOf(member.advance(ms)).salt);

    expect([salts[0] === salts[1], salts[1] === salts[2]]).toEqual([true, false]);
  });

  it("is rate-limited in both directions, without delaying responses", () => {
    const member = new Member().hear(event(A, 1));
    const written = Array.from({ length: 100 }, () => member.repair.digestForAck(member.nowMs));
    for (const _ of written) member.handle({ ...digestOf(member), cluster: 9 });

    member.answered([{ ...(member.tell() as SessionReport), end: 7 }]);

    expect([written.filter(Boolean).length, member.said().length]).toEqual([40, 40]);
    expect(member.tell()?.end).toBe(7);
  });

  it("is piggybacked on acks for a minute after a change, such as a cluster merge", () => {
    const member = new Member();
    const hasDigest = () => member.repair.digestForAck(member.nowMs) !== undefined;
    expect(hasDigest()).toBe(false);

    member.repair.mergePeerHistory({ cluster: 1, isNew: false, clusters: [] }, PEER, member.nowMs);

    expect([EVENT_RETENTION_MS, 1].map((ms) => member.advance(ms) && hasDigest())).toEqual([
      true,
      false,
    ]);
  });
});

it("a new member relabels its sessions with the cluster ID that it adopts, and saves the ID", () => {
  const clusters: number[] = [];
  const recordCluster = (id: number) => void clusters.push(id);
  const member = new Listener({ environment: { snapshot: { recordCluster } } });
  const meet = (cluster: number) =>
    member.userEvents.repair.mergePeerHistory(
      { cluster, isNew: false, clusters: [] },
      PEER,
      member.nowMs,
    );

  member.hear(event(A, 1));
  for (const cluster of [9, 8]) meet(cluster);

  expect([member.tell()?.originCluster, clusters]).toEqual([9, [9, 8]]);
});

it("a new member sets isNew in its requests, so that peers record no cluster merge", () => {
  const { swim, userEvents } = new SerfParts().joined("bar");

  userEvents.repair.offer(swimMember("bar"), 0);

  const [, request] = swim.sent.map(({ payload }) => decodeRepairMessage(payload));
  expect(request).toMatchObject({ mergeHistory: { isNew: true } });
  expect(
    userEvents.repair.mergePeerHistory({ cluster: 9, isNew: false, clusters: [] }, PEER, 0),
  ).toBe("adopted");
});

describe("local events", () => {
  function sender(eventBufferSlots = 512): {
    member: Member;
    session: SenderSession;
    told: (first: number, next: number) => number;
  } {
    const member = new Member({ options: { eventBufferSlots } });
    for (const name of "abcde")
      member.advance(1).userEvents.send(name, undefined, false, member.nowMs);
    const session = member.userEvents.localSession.session as SenderSession;
    const told = (first: number, next: number): number =>
      member.answered([{ ...session.report(0, member.nowMs), first, next }]).userEvents.localSession
        .unconfirmedCount;
    return { member, session, told };
  }

  it("trigger requests until a peer confirms them", () => {
    const { member, session, told } = sender();
    const digest = { ...member.repair.digest(member.nowMs), from: "bar" };
    expect(member.handle(digest).said()).toMatchObject([{ wanted: [range(0, 0, session.id)] }]);

    member.answered([{ ...session.report(0, member.nowMs), id: B }]);

    expect([told(1, 1), told(1, 4), told(1, 2), told(4, 6)]).toEqual([5, 2, 2, 0]);
    member.userEvents.send("f", undefined, false, member.nowMs);
    expect(told(6, 7)).toBe(0);
  });

  it("stay unconfirmed for a minute if they predate the confirming peer's join", () => {
    const { member, told } = sender();

    expect([told(4, 6), told(4, 5), told(1, 1), told(1, 3)]).toEqual([3, 3, 3, 3]);
    member.advance(EVENT_RETENTION_MS - 3);
    expect(told(4, 6)).toBe(1);
    member.advance(1);
    expect(told(4, 6)).toBe(0);
  });

  it("are confirmed by a new peer if the earlier events have been evicted", () => {
    const { member, told } = sender(1);

    member.advance(2 * EVENT_RETENTION_MS);

    expect(told(4, 6)).toBe(0);
  });

  it("are offered with a digest and a request", () => {
    const { member, session } = sender();

    member.repair.offer(swimMember("bar"), member.nowMs);

    expect(member.said()).toMatchObject([
      { kind: "digest" },
      { wanted: [range(0, 0, session.id)] },
    ]);
  });
});

describe("a response", () => {
  const ALL = 0xffff_ffff;

  it("is not sent before the first sync", () => {
    const early = new Listener();
    const mergeHistory = { cluster: 9, isNew: false, clusters: [] };

    early.userEvents.handleRepair({ kind: "request", from: "bar", mergeHistory, ...NOTHING }, 0);
    expect(early.swim.sent).toEqual([]);

    early.userEvents.handleRepair(
      { ...early.userEvents.repair.digest(0), from: "bar", cluster: 9 },
      0,
    );
    expect(early.swim.sent).toHaveLength(1);
  });

  it("contains the available events with their ages, and their session reports", () => {
    const member = new Member().fetched(70, 1, 2, 4, 5).hear(event(B, 2));

    const response = member.ask({ wanted: [range(2, 5), range(1, 9, 0xc), range(0, 0, B)] });

    expect(response).toMatchObject({
      sessions: [{ id: A, proposedOffset: 6 }],
      events: [2, 4].map((number) => ({ message: event(A, number), ageMs: 70 })),
    });
  });

  it("reports the sessions in the requested buckets in which the requester is behind", () => {
    const member = new Member().hear(event(A, 1), event(A + 32, 1), event(A + 64, 1), event(B, 1));
    const known = [
      { sessionId: A, end: 2 },
      { sessionId: A + 32, end: 1 },
    ];

    expect(member.ask({ buckets: 1 << A, known })?.sessions).toMatchObject([
      { id: A + 32, proposedOffset: 2 },
      { id: A + 64, proposedOffset: 1 },
    ]);
  });

  it.each([
    { arrivalAgeMs: 15_000, unionAgeMs: Infinity, proposedOffset: 3 },
    { arrivalAgeMs: 20_001 - JOIN_PROPAGATION_MS, unionAgeMs: Infinity, proposedOffset: 2 },
    { arrivalAgeMs: 90_000, unionAgeMs: 15_000, proposedOffset: 3 },
    { arrivalAgeMs: 25_000, unionAgeMs: undefined, isNew: true, proposedOffset: 2 },
    { arrivalAgeMs: 25_000, unionAgeMs: undefined, proposedOffset: 2 },
  ])("proposes a start offset at the requester's join or cluster merge: %j", (row) => {
    const { proposedOffset, arrivalAgeMs, isNew = false, unionAgeMs } = row;
    const member = new Member().hear(event(A, 1)).advance(10_000).hear(event(A, 2)).advance(10_000);
    member.hear(event(A, 3)).advance(10_000);
    const ours =
      unionAgeMs === undefined ? [] : [{ cluster: member.mergeHistory.cluster, ageMs: unionAgeMs }];
    const mergeHistory = {
      cluster: 9,
      isNew,
      clusters: [{ cluster: 9, ageMs: Infinity }, ...ours],
    };

    const reports = member.ask({ buckets: ALL, arrivalAgeMs, mergeHistory })?.sessions;

    expect(reports?.map((session) => session.proposedOffset)).toEqual([proposedOffset]);
  });

  it("reports a retired session if its start offset is requested", () => {
    const member = new Member().hear(event(A, 1)).advance(2 * 3_600_000);

    expect(member.ask({ buckets: ALL })?.sessions).toEqual([]);
    expect(member.ask({ unknown: [A], stamp: 7 })).toMatchObject({
      stamp: 7,
      sessions: [{ id: A, proposedOffset: 2 }],
    });
  });

  it("defers to the sender for a pre-join event that may still be restamped", () => {
    const member = new Member().hear({
      ...event(A, 1),
      eventId: { sessionId: A, number: 1, isBeforeJoin: true },
    });
    const count = (arrivalAgeMs: number) =>
      member.ask({ buckets: ALL, arrivalAgeMs })?.sessions.length;

    expect([member.advance(30_000) && count(0), count(40_000)]).toEqual([0, 1]);
    expect([
      member.advance(9 * EVENT_RETENTION_MS) && count(0),
      count(9 * EVENT_RETENTION_MS),
    ]).toEqual([1, 0]);
  });

  it("attributes a session from an unknown cluster to the requester's cluster", () => {
    const member = new Member().learn({ originCluster: 77, end: 2 });

    expect(member.ask({ buckets: ALL })?.sessions).toMatchObject([{ id: A }]);
  });

  it.each([
    { told: { proposedOffset: 5, lastAgeMs: EVENT_RETENTION_MS - 1 }, count: 0 },
    { told: { proposedOffset: 5, lastAgeMs: EVENT_RETENTION_MS }, count: 1 },
    { told: { proposedOffset: 5 }, arrivalAgeMs: 0, count: 1 },
    { told: { proposedOffset: 1, goneBelow: 3, beganAgeMs: 0, hasUncountedLoss: true }, count: 1 },
  ])("defers an unsure start offset to peers that may still have the events: %j", (row) => {
    const { count, arrivalAgeMs = 2 * EVENT_RETENTION_MS, told } = row;
    const member = new Member().learn({
      end: 5,
      beganAgeMs: 9 * EVENT_RETENTION_MS,
      lastAgeMs: 9_000,
      ...told,
    });

    expect(member.ask({ buckets: ALL, arrivalAgeMs })?.sessions).toHaveLength(count);
  });

  it("limits the number of sessions, and puts the requested sessions first", () => {
    const member = new Member().hear(event(A, 1));
    for (let id = 100; id < 100 + SESSION_LIMIT; id += 1) {
      const session = SenderSession.fromSnapshot(
        { id, next: 2, lastTime: 1n },
        member.mergeHistory.cluster,
        member.nowMs,
      );
      member.userEvents.sessions.activate(session, member.nowMs);
    }

    const reports = member
      .advance(EVENT_RETENTION_MS)
      .ask({ buckets: ALL, wanted: [range(0, 0)] })?.sessions;

    expect([reports?.length, reports?.[0]?.id]).toEqual([SESSION_LIMIT, A]);
  });

  it("limits the number of events, and uses TCP if it is too large for a packet", () => {
    const numbers = Array.from({ length: REPAIR_EVENT_LIMIT / 16 + 1 }, (_, index) => index + 1);
    const member = new Member().fetched(0, ...numbers);
    const whole = range(1, numbers.length + 1);
    const responseTo = (wanted: RepairRequest["wanted"]) => {
      const request = { ...NOTHING, wanted };
      member.handle({
        kind: "request",
        from: "bar",
        mergeHistory: member.mergeHistory,
        ...request,
      });
      return [member.swim.sent[0]?.isReliable, (member.said()[0] as RepairResponse).events.length];
    };

    expect(responseTo([range(1, 2)])).toEqual([false, 1]);
    expect(responseTo(Array.from({ length: 16 }, () => whole))).toEqual([true, REPAIR_EVENT_LIMIT]);
  });

  it("limits its lookups, without counting evicted sequence numbers", () => {
    const member = new Member().learn({ end: 100_000, goneBelow: 100_000 }).fetched(0, 100_000);
    const count = (...wanted: RepairRequest["wanted"]) => member.ask({ wanted })?.events.length;
    const last = range(1, 100_001);

    expect([count(last), count(range(100_001, 200_000), last)]).toEqual([1, 0]);
  });

  it("is limited to a megabyte of events, within a total budget for all peers", () => {
    const member = new Member().hear({ ...event(A, 1), payload: new Uint8Array(9_000) });
    const wanted = Array.from({ length: 200 }, () => range(1, 2));

    const counts = [..."abc"].map(
      (from) => member.joined(from).ask({ from, wanted })?.events.length,
    );

    expect(((counts[0] ?? 0) * 9_000) / RESPONSE_BYTES).toBeCloseTo(1, 1);
    expect(counts).toEqual([counts[0], counts[0], undefined]);
  });
});

describe("a start offset that skips an event because of its age", () => {
  /**
   * Creates a member that met another cluster 10 s ago. A peer then reports a session from that
   * cluster, with a start offset that skips an event that is `skippedAgeMs` old.
   */
  function withSkippedEvent(skippedAgeMs: number): Member {
    const member = new Member();
    meetAt(member, 10_000);
    const numbers = { proposedOffset: 3, first: 1, next: 3, end: 3, goneBelow: 1 };
    const times = { beganAgeMs: 50_000, lastAgeMs: skippedAgeMs, lastTime: 0n, skippedAgeMs };
    return member.answered([
      { id: A, originCluster: 5, hasUncountedLoss: false, ...numbers, ...times },
    ]);
  }

  function meetAt(member: Member, ageMs: number): Member {
    const own = { cluster: member.mergeHistory.cluster, ageMs };
    const clusters = [{ cluster: 5, ageMs: Infinity }, own];
    member.repair.mergePeerHistory({ cluster: 5, isNew: false, clusters }, PEER, member.nowMs);
    return member.handle({ ...member.repair.digest(member.nowMs), from: "bar" }).advance(0);
  }

  it("is rejected if the member now knows that it joined before the event", () => {
    expect([withSkippedEvent(9_999).tell()?.next, withSkippedEvent(10_000).tell()?.next]).toEqual([
      undefined,
      3,
    ]);
  });

  it("is reported as one loss if the member learns of the earlier join afterwards", () => {
    const member = withSkippedEvent(20_000);
    expect(meetAt(member, 20_000).losses).toBe("");

    meetAt(member, 20_001).advance(5_000);

    expect(meetAt(member, 40_000).losses).toBe("missed 1+");
  });
});

describe("a member with many unknown start offsets", () => {
  it("asks eight live senders per round, and a partner about the remaining sessions", () => {
    const member = new Member();
    for (const [index, name] of ["", "stranger", "", ..."abcdefghi"].entries()) {
      if (index > 2) member.joined(name);
      const eventId = {
        sessionId: index + 1,
        number: 3,
        ...(name !== "" && { sender: nameHash(name) }),
      };
      member.hear({ ...event(index + 1, 3), eventId });
    }
    // Discard the requests of the first anti-entropy round, which covers only the first session.
    member.advance(ROUND_MS).said();

    const requests = member.advance(ROUND_MS).said() as RepairRequest[];

    expect(requests.map(({ unknown }) => unknown.join()).join(" ")).toBe(
      "4 5 6 7 8 9 10 11 1,2,3,12",
    );
  });

  it("stays within the request limit, including the local session", () => {
    const member = new Member();
    member.userEvents.send("own", undefined, false, member.nowMs);
    for (let index = 0; index <= RANGE_LIMIT; index += 1) {
      member.hear(event(A, 2 * index + 1), event(100 + index, 3, 1n));
    }

    const request = member.advance(2 * ROUND_MS).said()[1] as RepairRequest;

    expect([request.wanted.length, request.unknown.length]).toEqual([RANGE_LIMIT, RANGE_LIMIT]);
  });
});

it("a late response still updates the end of a session with a known start offset", () => {
  const member = new Member().hear(event(A, 1));

  member.answered([{ ...(member.tell() as SessionReport), end: 7 }], "bar", 1);

  expect(member.tell()?.end).toBe(7);
});

it("request stamps are randomised, so that they do not match across restarts", () => {
  const stamps = [0.25, 0.5].map((chance) => {
    const member = new Member({ environment: { random: () => chance } }).hear(event(A, 3));
    return (member.advance(ROUND_MS).said()[0] as RepairRequest).stamp;
  });

  expect(stamps[0]).not.toBe(stamps[1]);
});

it("a failed partner is distinguished from a partner that has left", () => {
  const member = new Member();
  for (const name of ["left", "erased"])
    member.joined(name).answered([], name).departed(name, "left");
  member.leaveIntent("erased", 9n, true);
  expect(member.repair.partners.hasFailedMember).toBe(false);

  expect(member.departed("bar").repair.partners.hasFailedMember).toBe(true);
});

it("adopting a cluster ID from a repair response does not settle a member, as the session list is partial", () => {
  const { nowMs, userEvents } = new Listener();
  const mergeHistory = { cluster: 9, isNew: false, clusters: [{ cluster: 9, ageMs: Infinity }] };

  userEvents.handleRepair(
    { kind: "response", from: "bar", mergeHistory, stamp: 0, sessions: [], events: [] },
    nowMs,
  );

  expect(userEvents.joinTimes.isSettled).toBe(false);
});

it("pre-join events are restamped when their sender meets another cluster", () => {
  const member = new Member();
  const { localSession } = member.userEvents;
  localSession.isJoining = true;
  member.userEvents.send("early", undefined, false, member.nowMs);

  const agesMs = [member.mergeHistory.cluster, 9].map((cluster) => {
    const mergeHistory = { cluster, isNew: false, clusters: [{ cluster, ageMs: Infinity }] };
    member.repair.mergePeerHistory(mergeHistory, PEER, member.advance(10).nowMs);
    return localSession.session?.report(0, member.nowMs).lastAgeMs;
  });

  expect(agesMs).toEqual([10, 0]);
});

it("a peer that is known only to SWIM also gets a response", () => {
  const member = new Member();
  member.swim.memberStates.set("unlisted", "alive");

  expect(member.ask({ from: "unlisted" })).toBeDefined();
});
