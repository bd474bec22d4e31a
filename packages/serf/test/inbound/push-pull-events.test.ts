import { isFullSuite } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { eventBytes } from "../../src/core/event-bytes.ts";
import { PRESUMED_IDLE_AGE_MS } from "../../src/core/event-retention.ts";
import { SLICE_BYTES, STATE_BYTES_LIMIT } from "../../src/inbound/push-pull-events.ts";
import type { OldEventPolicy } from "../../src/joining/join-queue.ts";
import { decodeMessageOf, encodeSerfMessage } from "../../src/wire/message-codec.ts";
import type { SessionReport } from "../../src/wire/session-codec.ts";
import { A, event as numbered, Listener } from "../support/sequenced-events.ts";
import { SerfParts } from "../support/serf-parts.ts";

const payload = new Uint8Array(9_000);
const event = {
  kind: "user-event",
  lamportTime: 5n,
  name: "1234",
  payload,
  coalesce: false,
} as const;
const large = Array.from({ length: 2_200 }, (_, index) => ({
  ...event,
  name: String(index).padStart(4),
}));
const fittingCount = Math.floor(STATE_BYTES_LIMIT / eventBytes(event));

it.runIf(isFullSuite())(
  "merges the newest 8 MiB of a large state in slices, and reports the dropped events",
  () => {
    const parts = new SerfParts().mergeEvents(large);

    expect(parts.userEvents.log.bytes).toBeLessThan(SLICE_BYTES + 10_000);
    parts.advance(1_000);

    expect(parts.story()).toEqual(large.slice(-fittingCount).map(({ name }) => `user ${name}`));
    expect(parts.reported("state-events-dropped")).toMatchObject([
      { droppedCount: 2_200 - fittingCount },
    ]);
  },
);

it.runIf(isFullSuite())(
  "encodes at most 8 MiB of recent events, each in its ring buffer slot (Serf specification §3.3)",
  () => {
    const parts = new SerfParts({ options: { eventBufferSlots: 4 } });
    for (const one of large.slice(0, 1_000)) parts.receive(one);
    for (const lamportTime of [1n, 2n, 6n]) parts.receive({ ...event, lamportTime });

    const slots = decodeMessageOf("push-pull", parts.pushPull.encode(true)).events;

    expect(slots?.map((slot) => slot?.lamportTime)).toEqual([undefined, 5n, 6n, undefined]);
    expect(slots?.[1]?.events).toHaveLength(fittingCount - 1);
  },
);

it("omits events that this member skipped, even from a join response", () => {
  const parts = new Listener()
    .hear(numbered(A, 2), numbered(A, 3))
    .learn({ proposedOffset: 3, end: 4 });
  parts.userEvents.admit({ ...event, name: "old" }, { kind: "old", ageMs: Infinity }, parts.nowMs);

  const slots = decodeMessageOf("push-pull", parts.pushPull.encode(true)).events ?? [];

  expect(slots.flatMap((slot) => slot?.events ?? []).map(({ name }) => name)).toEqual(["a3"]);
});

it("does not take an idle session's events for new if an early release lists no ages", () => {
  const idleMs = 2 * 3_600_000;
  const peer = new Listener().learn({}).hear(numbered(A, 1)).advance(idleMs);
  const state = decodeMessageOf("push-pull", peer.pushPull.encode(true));
  const events = state.events?.map(
    (slot) =>
      slot && { ...slot, events: slot.events?.map((one) => ({ ...one, ageMs: undefined })) },
  );
  const member = new Listener().learn({}).advance(idleMs);

  member.pushPull.merge(encodeSerfMessage({ ...state, events }), false, member.nowMs);

  expect(member.advance(5_000).delivered).toBe("a1");
  const slots = decodeMessageOf("push-pull", member.pushPull.encode(true)).events ?? [];
  const [relayed] = slots.flatMap((slot) => slot?.events ?? []);
  expect(relayed?.ageMs).toBeGreaterThanOrEqual(idleMs);
});

it.each([
  ["its own", "deliver", true],
  ["its own", "skip-all", false],
  ["another", "deliver", false],
] as const)(
  "catches up in a join with %s cluster and the policy %s: %s",
  (cluster, policy, catchesUp) => {
    const create = (draw: number) => new Listener({ environment: { random: () => draw } });
    const join = (from: Listener, to: Listener, oldEvents: OldEventPolicy): void =>
      from.pushPull.merge(
        to.pushPull.encode(true),
        { takeOldEventPolicy: () => oldEvents },
        from.nowMs,
      );
    const [peer, member] = [create(0.3), create(0.6)];
    join(peer, create(0.1), "skip-all");
    join(member, cluster === "its own" ? peer : create(0.8), "skip-all");
    peer
      .advance(10_000)
      .learn({})
      .hear(numbered(A, 1, 5n))
      .advance(10_000);
    member.advance(20_000).hear(numbered(A, 2, 6n));

    join(member, peer, policy);

    const { events } = decodeMessageOf("push-pull", member.advance(60_000).pushPull.encode(true));
    const names = events?.flatMap((slot) => slot?.events ?? []).map(({ name }) => name);
    expect(names).toEqual(catchesUp ? ["a1", "a2"] : ["a2"]);
  },
);

describe("a retired session from before the join, whose clock was ahead", () => {
  const create = (draw: number) => new Listener({ environment: { random: () => draw } });

  /** Joins a seed, and then receives a state with the session, from the seed's or another cluster. */
  function afterReport(overrides: Partial<SessionReport>, from: "seed" | "other" = "seed") {
    const [seed, other, member] = [create(0.3), create(0.1), create(0.6)];
    const asJoin = { takeOldEventPolicy: () => "skip-all" as const };
    member.pushPull.merge(seed.pushPull.encode(true), asJoin, member.nowMs);
    const peer = from === "seed" ? seed : other;
    const originCluster = peer.context.mergeHistory.cluster;
    peer
      .learn({ originCluster })
      .hear(numbered(A, 1, 9n))
      .advance(2 * 3_600_000);
    const state = decodeMessageOf("push-pull", peer.pushPull.encode(true));
    const eventSync = state.eventSync && {
      ...state.eventSync,
      retired: state.eventSync.retired.map((report) => ({ ...report, ...overrides })),
    };
    const encoded = encodeSerfMessage({ ...state, events: [], eventSync });
    member.pushPull.merge(encoded, false, member.advance(1_000).nowMs);
    return member;
  }

  it("is saved as skipped, and is not reported to peers", () => {
    const member = afterReport({});

    expect(member.positions).toMatchObject([{ id: A, next: 2, lastTime: 9n }]);
    expect(member.userEvents.sessions.retiredReports(member.nowMs)).toEqual([]);
  });

  it("is not saved if its age is only presumed", () => {
    expect(afterReport({ lastAgeMs: PRESUMED_IDLE_AGE_MS }).positions).toEqual([]);
  });

  it("is not saved if it may have ended just after the join", () => {
    expect(afterReport({ lastAgeMs: 500 }).positions).toEqual([]);
  });

  it("is not saved before a merge has settled", () => {
    expect(afterReport({ lastTime: 10n }, "other").positions).toEqual([]);
  });
});
