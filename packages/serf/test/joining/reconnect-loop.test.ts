import type { JoinTarget } from "@x/swim";
import { describe, expect, it } from "vitest";
import { startReconnectLoop } from "../../src/joining/reconnect-loop.ts";
import { failedMemberSource } from "../../src/joining/reconnect-failed-members.ts";
import { UnreachableSeeds } from "../../src/joining/unreachable-seeds.ts";
import { SnapshotRejoin } from "../../src/joining/snapshot-rejoin.ts";
import { SerfParts } from "../support/serf-parts.ts";

const REACHED = { joinedCount: 1, failures: [] };
const UNREACHED = { joinedCount: 0, failures: [] };

function at(port: number, text = `seed:${port}`): JoinTarget {
  return { endpoint: { address: "10.0.0.9", port }, text };
}

/**
 * Advances the clock by `length` seconds, and lists the seconds (counted from 1) during which a
 * join started.
 */
function secondsOfJoins(parts: SerfParts, length: number): number[] {
  const seconds = Array.from({ length }, (_, index) => index + 1);
  return seconds.filter(() => parts.advance(1_000).swim.joins.splice(0).length > 0);
}

it.each([
  [2_000, [2, 4]],
  [0, []],
])(
  "a failed member is retried once per reconnect interval of %i ms",
  (reconnectIntervalMs, seconds) => {
    const parts = new SerfParts({ options: { reconnectIntervalMs } }).joined("bar").departed("bar");

    startReconnectLoop(parts.context, failedMemberSource(parts.context, parts.membership));

    expect(secondsOfJoins(parts, 5)).toEqual(seconds);
  },
);

describe("an unreachable seed", () => {
  const silent = at(1);

  /**
   * Creates a member with a running reconnect loop, and records the outcome of a join at 500 ms.
   * The join reached the given seeds, but not the seed `silent`.
   */
  function afterJoin(reached: readonly JoinTarget[]): SerfParts {
    const parts = new SerfParts({ options: { seedRetryMs: 1_000 } }).joined("bar");
    const seeds = new UnreachableSeeds(parts.context, parts.membership);
    startReconnectLoop(parts.context, seeds);
    const outcome = { joinedCount: reached.length, failures: [{ target: silent, message: "" }] };
    seeds.noteJoinOutcome([silent, ...reached], outcome, 500);
    return parts;
  }

  it("is retried with exponential backoff, capped at 64 intervals", () => {
    expect(secondsOfJoins(afterJoin([at(2)]), 200)).toEqual([2, 4, 8, 16, 32, 64, 128, 192]);
  });

  it.each([
    ["the whole join failed, so the caller must retry", []],
    ["another address of its host name has answered", [at(2, silent.text)]],
  ])("is not retried if %s", (_, reached) => {
    expect(secondsOfJoins(afterJoin(reached), 10)).toEqual([]);
  });

  it("is reported as rejoined and no longer retried once it responds", () => {
    const parts = afterJoin([at(2)]).advance(2_000);

    parts.swim.joins.pop()?.settled(REACHED);

    expect(secondsOfJoins(parts, 10)).toEqual([]);
    expect(parts.reports.slice(-2)).toEqual(
      ["rejoin-attempted", "rejoined"].map((kind) => ({ kind, name: "", address: "10.0.0.9:1" })),
    );
  });

  it("is no longer retried once a member appears at its address", () => {
    const parts = afterJoin([at(2)]).joined("found", { endpoint: silent.endpoint });

    expect(secondsOfJoins(parts, 10)).toEqual([]);
  });
});

describe("rejoining from a snapshot", () => {
  function rejoining(...names: readonly string[]): [SerfParts, SnapshotRejoin] {
    const parts = new SerfParts();
    const alive = new Map(names.map((name, index) => [name, `10.0.0.9:${index + 1}`]));
    const times = { lamportTime: 0n, eventLamportTime: 0n, queryLamportTime: 0n };
    const members = new SnapshotRejoin(parts.context, parts.membership);
    members.rejoin({ alive, failed: new Map(), ...times }, 0);
    return [parts, members];
  }

  it("broadcasts a join intent after each success, and stops when no member is missing", () => {
    const [parts] = rejoining("a", "b");
    const isAnnouncedAfter = (outcome: typeof REACHED): boolean => {
      parts.context.queues.clear();
      parts.swim.joins.shift()?.settled(outcome);
      return parts.packet().some(({ kind }) => kind === "join");
    };
    parts.joined("a");

    expect(isAnnouncedAfter(REACHED)).toBe(true);
    parts.advance(2_000);
    expect([UNREACHED, REACHED].map(isAnnouncedAfter)).toEqual([false, true]);
    expect(parts.joined("b").advance(60_000).context.timers.nextDueMs).toBe(Infinity);
  });

  it("is attempted by two members of the cluster at first, and later by up to 16", () => {
    const [parts, members] = rejoining("a", "b");
    parts.joined("a").swim.joins.shift()?.settled(REACHED);

    expect(members.attemptsPerRound()).toBe(2);
    parts.advance(600_000);
    expect(members.attemptsPerRound()).toBe(16);
  });

  it("stops once the local member has left", () => {
    const [parts] = rejoining("a");
    parts.swim.joins.shift()?.settled(UNREACHED);

    parts.context.state = "left";

    expect(secondsOfJoins(parts, 10)).toEqual([]);
  });
});
