import { describe, expect, it } from "vitest";
import { SETTLE_MS } from "../../../src/events/start-offset/settling-rules.ts";
import type { RecoveredState, RunPosition } from "../../../src/serf-context.ts";
import type { PushPullStateMessage } from "../../../src/wire/message.ts";
import { A, event, Listener } from "../../support/sequenced-events.ts";

/**
 * A member under test. If `snapshotHas` is given, the member starts from a snapshot with those
 * fields, whose last event has Lamport time 5 by default. Otherwise it starts fresh.
 */
class Member extends Listener {
  readonly arrival = this.userEvents.joinTimes;
  /** The records that the member has written to its snapshot. */
  readonly saved: readonly string[];

  constructor(snapshotHas?: Partial<RecoveredState>, eagerGossip = true) {
    const saved: string[] = [];
    const snapshot = {
      recordArrival: (time: bigint) => void saved.push(`arrival ${time}`),
      recordRun: ({ next }: RunPosition) => void saved.push(`next ${next}`),
      recordCluster: (cluster: number) => void saved.push(`cluster ${cluster}`),
    };
    const recovered = snapshotHas && {
      alive: new Map([
        ["self", ""],
        ["bar", ""],
      ]),
      failed: new Map([["down", ""]]),
      lamportTime: 0n,
      eventLamportTime: 5n,
      queryLamportTime: 0n,
      ...snapshotHas,
    };
    super({
      environment: { snapshot, ...(recovered && { recovered }) },
      options: { swim: { advertiseEndpoint: { address: "10.0.0.1", port: 7_946 }, eagerGossip } },
    });
    this.saved = saved;
    if (recovered) this.userEvents.restore(recovered, this.nowMs);
  }

  /**
   * Simulates meeting a peer from the cluster with ID `cluster`. `agesMs` lists how long ago the
   * peer's cluster merged with other clusters.
   */
  meet(
    cluster: number,
    { agesMs = [] as number[], name = "bar", listsSessions = true } = {},
  ): this {
    const others = agesMs.map((ageMs, index) => ({ cluster: 100 + index, ageMs }));
    const clusters = [{ cluster, ageMs: Infinity }, ...others];
    const acquaintance = { name, listsSessions, sinceMs: this.nowMs };
    this.arrival.mergePeerHistory({ cluster, isNew: false, clusters }, acquaintance, this.nowMs);
    return this;
  }

  /**
   * Receives a state that lists `bar`, a peer from the snapshot. If the snapshot has no cluster ID,
   * such a familiar name is how the member recognises its former cluster.
   */
  comeBack(): this {
    this.arrival.recogniseSnapshotCluster(state(["bar"]));
    return this;
  }
}

function state(names?: readonly string[], ids?: readonly number[]): PushPullStateMessage {
  const clusters = ids?.map((cluster) => ({ cluster, ageMs: 0 }));
  return {
    statusTimes: names && new Map(names.map((name) => [name, 1n])),
    eventSync: clusters && { mergeHistory: { clusters } },
  } as unknown as PushPullStateMessage;
}

describe("the join time", () => {
  it("is the first sync for the original cluster, and the merge time for other clusters", () => {
    const member = new Member();
    const startMs = member.nowMs;
    member.context.firstSync.markSynced(startMs);

    member.meet(5).advance(10).meet(6).advance(10);

    expect([5, 6, 7].map((one) => member.arrival.sinceMs(one) - startMs)).toEqual([0, 10, 20]);
  });

  it("predates a restart if the snapshot has a cluster ID or its members are recognised", () => {
    const members = [new Member({ cluster: 5 }), new Member({}).comeBack(), new Member({})];

    expect(members.map(({ arrival, nowMs }) => nowMs - arrival.atMs)).toEqual([
      Infinity,
      Infinity,
      0,
    ]);
  });

  it("uses the first Lamport time for the original cluster, and the latest for other clusters", () => {
    const { arrival, saved } = new Member().meet(5).meet(6, { listsSessions: false });
    expect([arrival.lamportTimeIn(5), arrival.firstNewTime]).toEqual([0n, 0n]);

    for (const time of [0n, 9n, 4n]) arrival.recordJoin(time);

    expect([arrival.lamportTimeIn(5), arrival.lamportTimeIn(6), arrival.firstNewTime]).toEqual([
      0n,
      9n,
      9n,
    ]);
    expect(saved).toEqual(["cluster 5", "arrival 8", "arrival 8"]);
  });

  it.each([
    { has: { cluster: 5, arrivalTime: 2n }, times: [3n, 6n, 3n] },
    { has: { cluster: 5, arrivalTime: 4n }, times: [5n, 6n, 5n] },
    { has: { cluster: 5, arrivalTime: 7n }, times: [8n, 8n, 8n] },
    { has: { cluster: 5 }, times: [6n, 6n, 6n] },
    { has: { arrivalTime: 2n }, times: [6n, 6n, 20n] },
  ])("is restored from a snapshot only together with the cluster ID: %#", ({ has, times }) => {
    const { arrival, context } = new Member(has);
    const before = [arrival.lamportTimeIn(77), arrival.firstNewTime];

    arrival.recordJoin(20n);

    expect([...before, arrival.lamportTimeIn(context.mergeHistory.cluster)]).toEqual(times);
  });

  it("is backdated for a peer that a standard-gossip seed listed, unless that peer had left", () => {
    const member = new Member().meet(5);
    const startMs = member.nowMs;
    member.context.firstSync.markSynced(startMs);
    member.arrival.noteStandardSeed(state(), startMs);
    member.arrival.noteStandardSeed(
      { ...state(["named", "left"]), leftMembers: ["left"] },
      startMs,
    );

    member.advance(10).meet(6, { name: "named" }).meet(7, { name: "left" });

    expect([6, 7].map((one) => member.arrival.sinceMs(one) - startMs)).toEqual([0, 10]);
  });
});

it.each([
  { has: undefined, names: ["bar"], isKnown: false },
  { has: {}, names: ["bar"], clusters: [6], isKnown: true },
  { has: {}, names: ["down"], isKnown: true },
  { has: {}, names: ["self", "stranger"], isKnown: false },
  { has: {}, isKnown: false },
  { has: { cluster: 5 }, names: ["bar"], isKnown: true },
  { has: { cluster: 5 }, names: ["bar"], clusters: [6], isKnown: false },
  { has: { cluster: 5 }, names: ["bar"], clusters: [6], isEager: false, isKnown: true },
  { has: { cluster: 5 }, clusters: [6, 5], isKnown: true },
])("a member recognises its cluster by ID, or else by a member name: %j", (row) => {
  const { arrival } = new Member(row.has, row.isEager);

  expect(arrival.recogniseSnapshotCluster(state(row.names, row.clusters))).toBe(row.isKnown);
});

it.each([
  { has: {}, isNew: true },
  { has: { alive: new Map([["bar", ""]]) }, isNew: true },
  { has: { absentForMs: new Map([["bar", 0]]) }, isNew: true },
  { has: { alive: new Map([["self", ""]]) }, isNew: false },
  { has: { eventLamportTime: 1n }, isNew: false },
  { has: { arrivalTime: 0n }, isNew: false },
  { has: { cluster: 5 }, isNew: false },
  { has: { runs: [{ id: A, next: 1, lastTime: 0n }] }, isNew: false },
])("a member is new if its snapshot has peers, but no join or event: %#", ({ has, isNew }) => {
  const { arrival } = new Member({ eventLamportTime: 0n, ...has });

  expect(arrival.isJoinUnrecorded).toBe(isNew);
  expect(arrival.recogniseSnapshotCluster(state(["bar", "down"]))).toBe(!isNew);
});

describe("a member is settled", () => {
  it.each([
    { met: { agesMs: [SETTLE_MS + 1] }, isSettled: true },
    { met: { agesMs: [SETTLE_MS] }, isSettled: false },
    { met: { listsSessions: false }, isSettled: false },
  ])("immediately if a settled peer reports all sessions: %j", ({ isSettled, met }) => {
    expect(new Member().meet(5, met).arrival.isSettled).toBe(isSettled);
  });

  it("30 s after a merge, and only then saves the cluster ID and the new join time", () => {
    const member = new Member()
      .meet(5)
      .meet(4)
      .hear({ ...event(A, 1, 7n), eventId: undefined });
    expect(member.advance(SETTLE_MS).meet(4).saved).toEqual(["cluster 5"]);

    member.advance(1).meet(4);

    expect(member.saved).toEqual(["cluster 5", "arrival 7", "cluster 4"]);
  });

  it("even without a snapshot", () => {
    const { nowMs, userEvents } = new Listener({ environment: { snapshot: undefined as never } });
    const acquaintance = { name: "bar", listsSessions: true, sinceMs: nowMs };

    userEvents.joinTimes.mergePeerHistory(
      { cluster: 5, isNew: false, clusters: [] },
      acquaintance,
      nowMs,
    );
    userEvents.joinTimes.recordJoin(9n);

    expect(userEvents.joinTimes.isSettled).toBe(true);
  });
});

describe("a snapshot without a position for a session", () => {
  it.each([
    { has: { arrivalTime: 2n }, time: 5n },
    { has: { arrivalTime: 2n, runs: [] }, time: 2n },
    { has: { runs: [] }, time: 5n },
    { has: { cluster: 5 }, time: undefined },
  ])(
    "supplies a Lamport time for older sessions, once its members are recognised: %#",
    ({ has, time }) => {
      const member = new Member(has);
      expect(member.arrival.savedTimeFor()).toBeUndefined();

      const { arrival, nowMs } = member.comeBack();

      expect([arrival.savedTimeFor(), arrival.savedTimeFor(nowMs)]).toEqual([time, undefined]);
    },
  );

  const OLD = { beganAgeMs: 9_000 };

  it("suppresses events up to the saved time, and saves a position only afterwards", () => {
    const member = new Member({}).comeBack().learn({ ...OLD, end: 4, lastTime: 7n });

    member.hear(event(A, 1, 5n), event(A, 2, 6n), event(A, 3, 2n));

    expect([member.delivered, member.advance(0).losses]).toEqual(["a2,a3", ""]);
    expect(member.saved).toEqual(["next 3", "next 4"]);
  });

  it.each([
    { lastTime: 5n, next: 4, state: "following" },
    { lastTime: 6n, next: 1, state: "resuming" },
    { lastTime: 0n, next: 1, state: "resuming" },
  ])(
    "skips a session whose last event is no newer than the saved time: %#",
    ({ lastTime, ...expected }) => {
      const member = new Member({}).comeBack().learn({ ...OLD, end: 4, lastTime });

      const { state, window } = member.userEvents.sessions.find(A) ?? {};

      expect([{ next: window?.next, state }, member.advance(0).losses]).toEqual([expected, ""]);
    },
  );

  it.each([
    { goneBelow: 3, time: 7n, clock: 517n, losses: "" },
    { goneBelow: 3, time: 7n, clock: 518n, losses: "missed 1+" },
    { goneBelow: 3, time: 6n, clock: 518n, losses: "" },
    { goneBelow: 1, time: 7n, clock: 518n, losses: "" },
    { goneBelow: 2, time: 7n, clock: 518n, losses: "" },
  ])(
    "reports a gap only if the gap may contain a newer event: %#",
    ({ clock, goneBelow, losses, time }) => {
      const member = new Member({}).comeBack().hear(event(0xc, 1, clock));
      member.learn({ ...OLD, end: 4, goneBelow, lastTime: time });

      if (goneBelow === 2) member.hear(event(A, 2, 5n));
      member.hear(event(A, goneBelow === 1 ? 1 : 3, time));

      expect(member.advance(0).losses).toBe(losses);
    },
  );

  it.each([
    { goneBelow: 3, losses: "missed 1+" },
    { goneBelow: 2, losses: "" },
  ])("reports a loss if the session's last event never arrives: %j", ({ goneBelow, losses }) => {
    const member = new Member({}).comeBack().learn({ ...OLD, end: 3, goneBelow });

    member.hear(event(A, 2, 4n), event(A, 3, 4n));

    expect([member.delivered, member.advance(0).losses]).toEqual(["a3", losses]);
  });
});

it("a snapshot without sessions restores none", () => {
  expect(new Member({}).userEvents.sessions.retiredReports(0)).toEqual([]);
});

it("a pre-join event without an ID is logged only if a join response lists it", () => {
  const { nowMs, userEvents } = new Member({});
  const withoutId = { ...event(A, 1), eventId: undefined };

  const results = (["gossip", "old"] as const).map((kind) =>
    userEvents.admit(withoutId, { kind, ageMs: 0 }, nowMs),
  );

  expect(results.map((one) => one?.plainCopy)).toEqual([undefined, "old"]);
});

it("an implausible time in a snapshot is not applied to older sessions", () => {
  const member = new Member({ eventLamportTime: 2n ** 63n, arrivalTime: 2n, runs: [] });

  expect(member.comeBack().arrival.savedTimeFor()).toBeUndefined();
});
