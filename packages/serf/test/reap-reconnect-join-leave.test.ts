import { describe, expect, it } from "vitest";
import { LeaveCoordinator } from "../src/members/leave-coordinator.ts";
import { SerfError } from "../src/errors.ts";
import { startReconnectLoop } from "../src/joining/reconnect-loop.ts";
import { failedMemberSource } from "../src/joining/reconnect-failed-members.ts";
import { JoinQueue } from "../src/joining/join-queue.ts";
import { SnapshotRejoin } from "../src/joining/snapshot-rejoin.ts";
import { Reaper } from "../src/members/reaper.ts";
import type { RecoveredState } from "../src/serf-context.ts";
import { SerfParts } from "./support/serf-parts.ts";
import { swimMember } from "./support/scripted-swim.ts";

const NOTHING_RECOVERED: RecoveredState = {
  alive: new Map(),
  failed: new Map(),
  lamportTime: 0n,
  eventLamportTime: 0n,
  queryLamportTime: 0n,
};

describe("Reaper (Serf specification §15)", () => {
  it("erases only members whose timeout has expired", () => {
    const parts = new SerfParts({ options: { reconnectTimeoutMs: 6_000 } });
    for (const name of ["old", "middle", "young"]) {
      parts.joined(name).departed(name).advance(5_000);
    }
    const reaper = new Reaper(parts.context, parts.membership, parts.intents);
    parts.events.length = 0;
    parts.context.nowMs = 11_000;

    reaper.reap(11_000);

    expect(parts.settle().story()).toEqual(["member-reap old"]);
    expect(parts.reports.at(-1)).toMatchObject({ change: "reap", isForced: false });
    expect(parts.status("middle")).toBe("failed");
  });

  it("uses the application's timeout for failed and left members", () => {
    const asked: string[] = [];
    const parts = new SerfParts({
      options: {
        reconnectTimeoutMs: 1,
        tombstoneTimeoutMs: 2,
        reapTimeoutFor: ({ name }, timeoutMs) => {
          asked.push(`${name} ${timeoutMs}`);
          return name === "kept" ? Infinity : timeoutMs;
        },
      },
    });
    parts.joined("kept").departed("kept").joined("gone").departed("gone", "left");

    new Reaper(parts.context, parts.membership, parts.intents).reap(1_000);

    expect(asked).toEqual(["kept 1", "gone 2"]);
    expect([parts.status("kept"), parts.status("gone")]).toEqual(["failed", undefined]);
  });

  it("forgets intents older than the timeout, not younger ones", () => {
    const parts = new SerfParts().joinIntent("old", 1n).advance(200_000).joinIntent("young", 2n);

    new Reaper(parts.context, parts.membership, parts.intents).reap(300_001);

    expect(parts.intents.timeOf("old")).toBe(0n);
    expect(parts.intents.timeOf("young")).toBeGreaterThan(0n);
  });
});

/** Starts the loop that reconnects to failed members, and runs it for `roundCount` intervals. */
function reconnect(parts: SerfParts, roundCount = 1): void {
  startReconnectLoop(parts.context, failedMemberSource(parts.context, parts.membership));
  parts.advance(roundCount * parts.context.options.reconnectIntervalMs);
}

describe("reconnecting to failed members (Serf specification §15)", () => {
  it("does nothing while no member has failed", () => {
    const parts = new SerfParts().joined("bar");
    reconnect(parts);
    expect(parts.swim.joins).toEqual([]);
  });

  it("joins a failed member by name and address, and broadcasts a join intent on success", () => {
    const parts = new SerfParts().joined("baz").joined("bar").departed("bar");
    parts.context.queues.clear();
    reconnect(parts, 50);

    const [join] = parts.swim.joins;
    expect(join?.targets).toMatchObject([{ name: "bar", endpoint: { address: "10.0.0.1" } }]);
    join?.settled({ joinedCount: 1, failures: [] });

    expect(parts.packet()).toMatchObject([{ kind: "join", node: "self" }]);
    expect(parts.settle().reported("reconnected")).toHaveLength(1);
  });
});

describe("a single reconnect round", () => {
  /**
   * Creates a member in a cluster of twelve, of which `bar` and `baz` have failed. The member's
   * random source returns the values in `draws`, in order.
   */
  function drawing(...draws: number[]): {
    parts: SerfParts;
    attempt: () => (string | undefined)[];
  } {
    const parts = new SerfParts({ environment: { random: () => draws.shift() ?? Number.NaN } });
    for (let index = 0; index < 9; index += 1) parts.joined(`m${index}`);
    for (const name of ["bar", "baz"]) parts.joined(name).departed(name);
    const attempt = (): (string | undefined)[] => {
      reconnect(parts);
      return parts.swim.joins.map(({ targets }) => targets[0]?.name);
    };
    return { parts, attempt };
  }

  it("picks a failed member uniformly, so that the cluster makes about three attempts per interval", () => {
    expect(drawing(0.301, 0).attempt()).toEqual([]);
    expect(drawing(0.3, 0).attempt()).toEqual(["bar"]);
    expect(drawing(0.3, 0.49).attempt()).toEqual(["bar"]);
    expect(drawing(0.3, 0.5).attempt()).toEqual(["baz"]);
  });

  it("tries each failed member about once per interval if more than three have failed", () => {
    const attemptCounts = [0.5, 0.501].map((draw) => {
      const { parts, attempt } = drawing(draw, 0);
      for (const name of ["x", "y", "z"]) parts.joined(name).departed(name);
      return attempt().length;
    });

    expect(attemptCounts).toEqual([1, 0]);
  });

  it("reports the name and address that it tries", () => {
    const { parts, attempt } = drawing(0, 0);
    attempt();

    const { endpoint } = swimMember("bar");
    expect(parts.settle().reported("reconnect-attempted")).toEqual([
      { kind: "reconnect-attempted", name: "bar", endpoint },
    ]);
    expect(parts.swim.joins[0]?.targets).toEqual([
      { name: "bar", endpoint, text: `bar/10.0.0.1:${endpoint.port}` },
    ]);
  });

  it("is skipped after a leave, and broadcasts a join intent only on success", () => {
    const left = drawing(0, 0);
    left.parts.context.state = "left";
    const silent = drawing(0, 0);
    silent.attempt();
    silent.parts.context.queues.clear();
    silent.parts.swim.joins[0]?.settled({ joinedCount: 0, failures: [] });
    const late = drawing(0, 0);
    late.attempt();
    late.parts.context.queues.clear();
    late.parts.context.state = "leaving";
    late.parts.swim.joins[0]?.settled({ joinedCount: 1, failures: [] });

    expect(left.attempt()).toEqual([]);
    for (const { parts } of [silent, late]) {
      expect(parts.packet()).toEqual([]);
      expect(parts.settle().reported("reconnected")).toEqual([]);
    }
  });
});

describe("SnapshotRejoin (Serf specification §6.4)", () => {
  const recovered: RecoveredState = {
    ...NOTHING_RECOVERED,
    alive: new Map([
      ["self", "10.0.0.1:7946"],
      ["a", "10.0.0.2:7946"],
      ["b", "[fe80::1]:7946"],
    ]),
    failed: new Map([["c", "10.0.0.4:7946"]]),
  };
  const failed = { joinedCount: 0, failures: [] };
  const names = (parts: SerfParts): (string | undefined)[] =>
    parts.swim.joins.map(({ targets }) => targets[0]?.name);

  it("tries peers one at a time, failed peers last, until a join succeeds", () => {
    const parts = new SerfParts();
    new SnapshotRejoin(parts.context, parts.membership).rejoin(recovered, 0);
    expect(parts.swim.joins).toHaveLength(1);

    parts.swim.joins[0]?.settled(failed);
    parts.swim.joins[1]?.settled(failed);
    parts.swim.joins[2]?.settled({ joinedCount: 1, failures: [] });
    parts.joined("a").joined("b").joined("c").advance(600_000);

    expect(names(parts).slice(0, 2).toSorted()).toEqual(["a", "b"]);
    expect(names(parts)[2]).toBe("c");
    expect(parts.swim.joins).toHaveLength(3);
    expect(parts.reported("rejoined")).toMatchObject([{ name: "c" }]);
  });

  it("tries peers in random order", () => {
    const order = (...draws: number[]): (string | undefined)[] => {
      const parts = new SerfParts({ environment: { random: () => draws.shift() ?? 0 } });
      const alive = new Map(["a", "b", "c"].map((name) => [name, "10.0.0.2:7946"]));
      new SnapshotRejoin(parts.context, parts.membership).rejoin(
        { ...NOTHING_RECOVERED, alive },
        0,
      );
      parts.swim.joins[0]?.settled(failed);
      parts.swim.joins[1]?.settled(failed);
      return names(parts);
    };

    expect([order(0.9, 0, 0.4), order(0.4, 0.9, 0), order(0, 0.4, 0.9)]).toEqual([
      ["b", "c", "a"],
      ["c", "a", "b"],
      ["a", "b", "c"],
    ]);
  });

  it("reports which member it tries, by name if it is known", () => {
    const parts = new SerfParts();
    const alive = new Map([["", "10.0.0.3:1"]]);
    const gone = new Map([["a", "10.0.0.2:7946"]]);
    const saved = { ...NOTHING_RECOVERED, alive, failed: gone };
    new SnapshotRejoin(parts.context, parts.membership).rejoin(saved, 0);
    parts.swim.joins[0]?.settled(failed);

    expect(parts.swim.joins.map(({ targets }) => targets)).toEqual([
      [{ endpoint: { address: "10.0.0.3", port: 1 }, text: "10.0.0.3:1" }],
      [{ name: "a", endpoint: { address: "10.0.0.2", port: 7_946 }, text: "a/10.0.0.2:7946" }],
    ]);
    expect(parts.settle().reported("rejoin-attempted")).toEqual([
      { kind: "rejoin-attempted", name: "", address: "10.0.0.3:1" },
      { kind: "rejoin-attempted", name: "a", address: "10.0.0.2:7946" },
    ]);
  });

  it("stops when the member leaves, even if a pending join succeeds", () => {
    const stopped = (joinedCount: number): SerfParts => {
      const parts = new SerfParts();
      new SnapshotRejoin(parts.context, parts.membership).rejoin(recovered, 0);
      parts.context.state = "leaving";
      parts.swim.joins[0]?.settled({ joinedCount, failures: [] });
      return parts.advance(1_000_000);
    };

    for (const parts of [stopped(0), stopped(1)]) {
      expect(parts.swim.joins).toHaveLength(1);
      expect(parts.reported("rejoined")).toEqual([]);
      expect(parts.status("self")).toBe("alive");
      expect(parts.statusTime("self")).toBe(0n);
    }
  });

  it("measures the delay between rounds from the last failure", () => {
    const parts = new SerfParts({ environment: { random: () => 0 } });
    const one = { ...NOTHING_RECOVERED, alive: new Map([["a", "10.0.0.2:7946"]]) };
    new SnapshotRejoin(parts.context, parts.membership).rejoin(one, 0);
    parts.advance(10_000);
    parts.swim.joins[0]?.settled(failed);

    parts.advance(1_499);
    expect(parts.swim.joins).toHaveLength(1);
    parts.advance(1);
    expect(parts.swim.joins).toHaveLength(2);
  });

  it("retries with exponential backoff until a peer joins the local member", () => {
    const parts = new SerfParts();
    const one = { ...NOTHING_RECOVERED, alive: new Map([["a", "10.0.0.2:7946"]]) };
    new SnapshotRejoin(parts.context, parts.membership).rejoin(one, 0);
    const waits: number[] = [];
    for (let round = 0; round < 12; round += 1) {
      parts.swim.joins.at(-1)?.settled(failed);
      parts.settle();
      const report = parts.reported("rejoin-failed").at(-1);
      waits.push(report?.kind === "rejoin-failed" ? report.retryInMs : 0);
      parts.advance(200_000);
    }

    expect(waits.every((wait) => wait >= 1_500 && wait <= 160_000)).toBe(true);
    expect(waits[8]).toBeGreaterThan(60_000);
    parts.swim.joins.at(-1)?.settled(failed);
    parts.joined("finder").joined("a").advance(1_000_000);
    expect(parts.swim.joins).toHaveLength(13);
  });

  it("keeps trying missing members until the reconnect timeout", () => {
    const parts = new SerfParts({ options: { reconnectTimeoutMs: 3_600_000 } });
    new SnapshotRejoin(parts.context, parts.membership).rejoin(recovered, 0);
    const [first = ""] = names(parts) as string[];
    parts.joined(first).joined("c").context.missing.noteFirstExchange();
    parts.swim.joins[0]?.settled({ joinedCount: 1, failures: [] });

    parts.advance(320);
    const missing = first === "a" ? "b" : "a";
    expect(names(parts).slice(1)).toEqual([missing]);
    parts.swim.joins[1]?.settled(failed);
    parts.advance(3_600_000);
    const attempts = names(parts).slice(1);
    expect(new Set(attempts)).toEqual(new Set([missing]));
    expect(attempts.length).toBeLessThan(60);
    parts.advance(3_600_000);
    expect(names(parts).slice(1)).toHaveLength(attempts.length);
  });

  it("finds the only valid address among tens of thousands", () => {
    const parts = new SerfParts();
    const alive = new Map(Array.from({ length: 20_000 }, (_, n) => [`x${n}`, "10.0.0.2:99999"]));
    const failed = new Map([["good", "10.0.0.3:7946"]]);

    new SnapshotRejoin(parts.context, parts.membership).rejoin(
      { ...NOTHING_RECOVERED, alive, failed },
      0,
    );

    expect(names(parts)).toEqual(["good"]);
  });

  it("skips invalid addresses", () => {
    const parts = new SerfParts();
    const broken = {
      ...NOTHING_RECOVERED,
      alive: new Map([
        ["x", "10.0.0.2:port"],
        ["y", "10.0.0.2:99999"],
      ]),
    };

    new SnapshotRejoin(parts.context, parts.membership).rejoin(broken, 0);

    expect(parts.swim.joins).toEqual([]);
    expect(parts.settle().reported("rejoin-attempted")).toEqual([]);
    expect(parts.reported("rejoin-failed")).toEqual([]);
  });
});

describe("JoinQueue (Serf specification §6.2)", () => {
  const target = { endpoint: { address: "10.0.0.2", port: 7_946 }, text: "10.0.0.2" };

  it("broadcasts a join intent only after a successful join", () => {
    const parts = new SerfParts().joined("bar");
    const joins = new JoinQueue(parts.context, parts.membership, parts.userEvents.localSession);
    const counts: number[] = [];
    const settled = ({ joinedCount }: { joinedCount: number }): void =>
      void counts.push(joinedCount);

    joins.join([target], { ignoreOldEvents: true }, 0, settled);
    parts.swim.joins[0]?.settled({ joinedCount: 0, failures: [] });
    expect(parts.packet()).toEqual([]);
    joins.join([target], { ignoreOldEvents: true }, 0, settled);
    parts.swim.joins[1]?.settled({ joinedCount: 1, failures: [] });

    expect(counts).toEqual([0, 1]);
    expect(parts.packet()).toMatchObject([{ kind: "join", node: "self" }]);
  });

  it("runs joins sequentially, and ignores old events only on request", () => {
    const parts = new SerfParts();
    const joins = new JoinQueue(parts.context, parts.membership, parts.userEvents.localSession);
    joins.join([target], { ignoreOldEvents: true }, 0, () => undefined);
    joins.join([target], { ignoreOldEvents: false }, 0, () => undefined);
    expect(parts.swim.joins).toHaveLength(1);
    expect(joins.takeOldEventPolicy([])).toBe("skip-all");

    parts.swim.joins[0]?.settled({ joinedCount: 1, failures: [] });

    expect(parts.swim.joins).toHaveLength(2);
    expect(joins.takeOldEventPolicy([])).toBe("replay");
  });

  it("settles the queued joins after a shutdown, without contacting their addresses", () => {
    const parts = new SerfParts();
    const joins = new JoinQueue(parts.context, parts.membership, parts.userEvents.localSession);
    const counts: number[] = [];
    for (let count = 0; count < 3; count += 1)
      joins.join(
        [target],
        { ignoreOldEvents: true },
        0,
        ({ joinedCount }) => void counts.push(joinedCount),
      );

    parts.context.state = "shutdown";
    parts.swim.joins[0]?.settled({ joinedCount: 0, failures: [] });

    expect(counts).toEqual([0, 0, 0]);
    expect(parts.swim.joins).toHaveLength(1);
  });

  it.each(["leaving", "left", "shutdown"] as const)("rejects a join in state %s", (state) => {
    const parts = new SerfParts();
    parts.context.state = state;
    const joins = new JoinQueue(parts.context, parts.membership, parts.userEvents.localSession);
    expect(() => joins.join([target], { ignoreOldEvents: true }, 0, () => undefined)).toThrow(
      "Serf can't Join after Leave or Shutdown",
    );
  });
});

/** A fake snapshot that finishes recording a leave only when the test calls `settled`. */
class LeaveDisk {
  settled: () => void = () => undefined;

  readonly recordLeave = (settled: () => void): void => {
    this.settled = settled;
  };
}

describe("LeaveCoordinator (Serf specification §5.4, §6.3)", () => {
  function leaving(parts: SerfParts): { departure: LeaveCoordinator; isDone: () => boolean } {
    const departure = new LeaveCoordinator(parts.context, parts.membership, parts.userEvents);
    let done = false;
    departure.leave(parts.nowMs, () => (done = true));
    return { departure, isDone: () => done };
  }

  it("sends its intent, leaves SWIM, and completes after a short delay", () => {
    const parts = new SerfParts().joined("bar");
    const { isDone } = leaving(parts);
    expect(parts.context.state).toBe("leaving");

    parts.advance(449);
    expect(parts.swim.leaves).toHaveLength(0);
    parts.advance(1);
    expect(parts.swim.leaves).toHaveLength(1);
    parts.departed("self", "left");
    parts.advance(499);
    expect(isDone()).toBe(false);
    parts.advance(1);

    expect(isDone()).toBe(true);
    expect(parts.context.state).toBe("left");
  });

  it.each([
    ["has no peer", []],
    ["loses its last peer during the leave", ["bar"]],
  ])("does not stay to forward other leaves if it %s", (_title, peers) => {
    const parts = new SerfParts();
    for (const peer of peers) parts.joined(peer);
    const { isDone } = leaving(parts);
    for (const peer of peers) parts.departed(peer, "left");

    // A member without peers needs no head start for its intent either.
    parts.advance(peers.length === 0 ? 0 : 450);
    expect(parts.swim.leaves).toHaveLength(1);
    parts.departed("self", "left");
    parts.advance(parts.context.options.leavePropagateDelayMs);
    expect(isDone()).toBe(true);
  });

  it("waits after its intent and leaves once, even if the intent spreads at once", () => {
    const parts = new SerfParts().joined("bar");
    leaving(parts);
    for (let transmission = 0; transmission < 4; transmission += 1) parts.packet();
    expect(parts.packet()).toEqual([]);

    parts.advance(449);
    expect(parts.swim.leaves).toHaveLength(0);
    parts.advance(10_000);

    expect(parts.swim.leaveTimeoutsMs).toEqual([5_000]);
    expect(parts.reported("leave-timed-out")).toEqual([]);
  });

  it("replaces its own queued join intent", () => {
    const parts = new SerfParts().joined("bar");
    parts.membership.announce(1n, parts.nowMs);

    leaving(parts);

    expect(parts.packet()).toMatchObject([{ kind: "leave", node: "self", prune: false }]);
  });

  it.each([
    [0, []],
    [2, [2]],
  ])("reports unsent local events only if there are any: %i", (eventCount, expected) => {
    const parts = new SerfParts().joined("bar").departed("bar");
    const departure = new LeaveCoordinator(parts.context, parts.membership, parts.userEvents);
    for (let count = 0; count < eventCount; count += 1) {
      parts.userEvents.send("deploy", new Uint8Array(0), false, parts.nowMs);
    }
    const unsent: number[] = [];

    departure.leave(
      parts.nowMs,
      () => {},
      (count) => unsent.push(count),
    );
    parts.advance(5_000);

    expect(unsent).toEqual(expected);
  });

  it("counts as in progress during the event handoff, and completes even if the handoff fails", () => {
    const parts = new SerfParts().joined("bar").departed("bar");
    parts.userEvents.send("deploy", new Uint8Array(0), false, parts.nowMs);
    const { departure, isDone } = leaving(parts);

    expect(parts.context.state).toBe("alive");
    expect(() => departure.leave(parts.nowMs, () => {})).toThrow("already in progress");
    parts.advance(20_000);
    expect(isDone()).toBe(true);
  });

  it("does not leave SWIM after a shutdown", () => {
    const early = new SerfParts().joined("bar");
    leaving(early);
    early.context.state = "shutdown";
    early.advance(10_000);
    const late = new SerfParts().joined("bar");
    const { isDone } = leaving(late);
    late.advance(450);
    late.context.state = "shutdown";
    late.advance(10_000);

    expect(early.swim.leaves).toEqual([]);
    expect([isDone(), late.context.state]).toEqual([true, "shutdown"]);
  });

  it("does nothing on shutdown if no leave is running", () => {
    const parts = new SerfParts();

    expect(() =>
      new LeaveCoordinator(parts.context, parts.membership, parts.userEvents).abandon(),
    ).not.toThrow();
  });

  it("does not wait after its intent if all members are eager peers", () => {
    const parts = new SerfParts().joined("bar");
    parts.swim.areAllPeersEager = true;
    const { isDone } = leaving(parts);
    parts.advance(0);
    expect(parts.swim.leaves).toHaveLength(1);
    parts.advance(50);

    expect(isDone()).toBe(true);
  });

  it.each([
    [1_999, 450],
    [2_000, 0],
  ])("%i ms after its first sync, gives its intent a head start of %i ms", (ageMs, headStartMs) => {
    const parts = new SerfParts().joined("bar");
    parts.swim.areAllPeersEager = true;
    parts.context.firstSync.markSynced(parts.nowMs);
    parts.advance(ageMs);
    leaving(parts);

    parts.advance(0);
    expect(parts.swim.leaves).toHaveLength(headStartMs === 0 ? 1 : 0);
    parts.advance(headStartMs);
    expect(parts.swim.leaves).toHaveLength(1);
  });

  it.each([
    { answersPings: true, stayMs: 50, resentCount: 0 },
    { answersPings: false, stayMs: 500, resentCount: 1 },
  ])("resends direct copies only without an ack: %j", ({ answersPings, stayMs, resentCount }) => {
    const parts = new SerfParts().joined("bar");
    Object.assign(parts.swim, { areAllPeersEager: true, answersPings });
    const { isDone } = leaving(parts);

    parts.advance(stayMs - 1);
    expect(isDone()).toBe(false);
    parts.advance(1);
    expect(isDone()).toBe(true);
    parts.advance(10_000);
    expect(parts.swim.resentLeaveCount).toBe(resentCount);
  });

  it("never resends a leave that it has only gossiped", () => {
    const parts = new SerfParts().joined("bar");
    parts.swim.answersPings = false;
    leaving(parts);

    parts.advance(10_000);

    expect(parts.swim.resentLeaveCount).toBe(0);
  });

  it.each([true, false])("sends direct copies only if all members are eager peers (%s)", (are) => {
    const parts = new SerfParts().joined("bar");
    parts.swim.areAllPeersEager = are;
    leaving(parts);

    parts.advance(1_000);

    expect([parts.swim.leaves.length, parts.swim.hasSentDirectLeave]).toEqual([1, are]);
  });

  it("waits for its intent to be transmitted without eager gossip, like HashiCorp Serf", () => {
    const swim = { advertiseEndpoint: { address: "10.0.0.1", port: 7_946 }, eagerGossip: false };
    const parts = new SerfParts({ options: { swim } }).joined("bar");
    const { isDone } = leaving(parts);
    expect(parts.context.state).toBe("leaving");
    expect(parts.swim.leaves).toHaveLength(0);

    for (let transmission = 0; transmission < 4; transmission += 1) {
      expect(parts.packet()).toMatchObject([{ kind: "leave", node: "self", lamportTime: 1n }]);
    }
    expect(parts.swim.leaves).toHaveLength(1);
    parts.advance(60_000);
    expect(isDone()).toBe(false);
    parts.departed("self", "left");
    parts.swim.leaves[0]?.({ timedOut: false });
    parts.advance(999);
    expect(isDone()).toBe(false);
    parts.advance(1);

    expect(isDone()).toBe(true);
    expect(parts.context.state).toBe("left");
    expect(parts.reported("leave-timed-out")).toEqual([]);
    expect(parts.story().at(-1)).toBe("member-leave self");
  });

  it("completes and reports a timeout if its broadcasts cannot be sent in time", () => {
    const swim = { advertiseEndpoint: { address: "10.0.0.1", port: 7_946 }, eagerGossip: false };
    const parts = new SerfParts({ options: { swim } }).joined("bar");
    const { isDone } = leaving(parts);

    parts.advance(4_999);
    expect(parts.swim.leaves).toHaveLength(0);
    parts.advance(1);
    parts.swim.leaves[0]?.({ timedOut: true });
    parts.advance(1_000);

    expect(isDone()).toBe(true);
    expect(parts.reported("leave-timed-out")).toEqual([
      { kind: "leave-timed-out", stage: "intent" },
      { kind: "leave-timed-out", stage: "membership" },
    ]);
  });

  it("does not wait if there is no other member", () => {
    const parts = new SerfParts();
    leaving(parts);
    expect(parts.swim.leaves).toHaveLength(1);

    parts.advance(10_000);
    expect(parts.swim.leaves).toHaveLength(1);
  });

  it("announces the leave only after it is on the disk", () => {
    const disk = new LeaveDisk();
    const parts = new SerfParts({ environment: { snapshot: disk } }).joined("bar");
    leaving(parts);
    parts.advance(4_999);
    expect(parts.packet()).toEqual([]);
    expect(parts.status("self")).toBe("alive");

    disk.settled();

    expect(parts.packet()).toMatchObject([{ kind: "leave", node: "self" }]);
    parts.advance(1_000);
    expect(parts.swim.leaves).toHaveLength(1);
    expect(parts.reported("leave-timed-out")).toEqual([]);
  });

  it("waits for a hanging disk only until the broadcast timeout, and leaves once", () => {
    const disk = new LeaveDisk();
    const parts = new SerfParts({ environment: { snapshot: disk } }).joined("bar");
    leaving(parts);

    parts.advance(5_000);
    expect(parts.packet()).toMatchObject([{ kind: "leave", node: "self", lamportTime: 1n }]);
    disk.settled();
    parts.advance(1_000);

    expect(parts.reported("leave-timed-out")).toEqual([
      { kind: "leave-timed-out", stage: "snapshot" },
    ]);
    expect(parts.statusTime("self")).toBe(1n);
    expect(parts.swim.leaves).toHaveLength(1);
  });

  it("announces nothing if it is shut down while the leave is written", () => {
    const disk = new LeaveDisk();
    const parts = new SerfParts({ environment: { snapshot: disk } }).joined("bar");
    const { departure, isDone } = leaving(parts);

    parts.context.state = "shutdown";
    departure.abandon();
    disk.settled();

    expect(isDone()).toBe(true);
    expect(parts.packet()).toEqual([]);
  });

  it("rejects a second leave while leaving, and treats it as a success afterwards", () => {
    const parts = new SerfParts();
    const { departure } = leaving(parts);
    const again = (): void => departure.leave(0, () => undefined);
    expect(again).toThrow("Leave already in progress");
    expect(again).toThrow(expect.objectContaining({ code: "leave-in-progress" }));
    parts.swim.leaves[0]?.({ timedOut: false });
    parts.advance(1_000);
    let isDone = false;

    departure.leave(parts.nowMs, () => (isDone = true));

    expect(isDone).toBe(true);
    parts.context.state = "shutdown";
    expect(again).toThrow("Leave called after Shutdown");
    expect(again).toThrow(expect.objectContaining({ code: "not-alive" }));
  });

  it("force-leave marks a failed member as left, and broadcasts the intent", () => {
    const parts = new SerfParts().joined("bar").joined("baz").departed("bar");
    const outcomes: boolean[] = [];
    new LeaveCoordinator(parts.context, parts.membership, parts.userEvents).forceLeave(
      "bar",
      { prune: false },
      0,
      ({ timedOut }) => outcomes.push(timedOut),
    );

    expect(parts.settle().status("bar")).toBe("left");
    for (let transmission = 0; transmission < 4; transmission += 1) parts.packet();

    expect(outcomes).toEqual([false]);
    expect(parts.story().at(-1)).toBe("member-leave bar");
  });

  it.each([false, true])(
    "broadcasts only the refutation of its own force-leave (prune: %s)",
    (prune) => {
      const parts = new SerfParts().joined("bar");
      const departure = new LeaveCoordinator(parts.context, parts.membership, parts.userEvents);
      const outcomes: boolean[] = [];

      departure.forceLeave("self", { prune }, 0, ({ timedOut }) => outcomes.push(timedOut));

      expect(parts.packet()).toMatchObject([{ kind: "join", node: "self" }]);
      expect(outcomes).toEqual([false]);
    },
  );

  it("makes a prune newer than the leave time that HashiCorp Serf derives from a push/pull", () => {
    const parts = new SerfParts().joined("bar").joined("baz").departed("bar");
    const departure = new LeaveCoordinator(parts.context, parts.membership, parts.userEvents);

    for (const prune of [false, true]) departure.forceLeave("bar", { prune }, 0, () => undefined);

    const intents = parts.packet().filter((message) => message.kind === "leave");
    const timeOf = (prune: boolean) =>
      Number(intents.find((each) => each.prune === prune)?.lamportTime);
    expect(timeOf(true)).toBeGreaterThan(timeOf(false) + 1);
  });

  it("queues force-leaves separately per member and prune flag", () => {
    const parts = new SerfParts().joined("bar").joined("baz");
    const departure = new LeaveCoordinator(parts.context, parts.membership, parts.userEvents);
    const order = (name: string, prune: boolean): void =>
      departure.forceLeave(name, { prune }, 0, () => undefined);

    order("bar", false);
    order("baz", false);
    order("bar", true);
    order("bar", false);

    expect(
      parts.packet().map((message) => message.kind === "leave" && [message.node, message.prune]),
    ).toEqual([
      ["bar", false],
      ["bar", true],
      ["baz", false],
    ]);
  });

  it("rejects a force-leave after shutdown", () => {
    const parts = new SerfParts().joined("bar");
    parts.context.state = "shutdown";
    const force = (): void =>
      new LeaveCoordinator(parts.context, parts.membership, parts.userEvents).forceLeave(
        "bar",
        { prune: false },
        0,
        () => undefined,
      );

    expect(force).toThrow(
      new SerfError("not-alive", "cannot force-leave after shutdown: start a new member"),
    );
  });

  it("accepts a force-leave for an unknown name, and times out if it cannot be broadcast", () => {
    const parts = new SerfParts().joined("bar");
    const outcomes: boolean[] = [];
    new LeaveCoordinator(parts.context, parts.membership, parts.userEvents).forceLeave(
      "unknown",
      { prune: true },
      0,
      ({ timedOut }) => outcomes.push(timedOut),
    );

    parts.advance(5_000);

    expect(outcomes).toEqual([true]);
    expect(parts.intents.timeOf("unknown")).toBe(1n);
  });
});
