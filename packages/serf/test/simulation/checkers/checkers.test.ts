/** Verifies that each invariant checker detects the violation that it was written for. */
import type { Checker, Step } from "@x/simulator";
import type { RecoveredState, Serf } from "@x/serf";
import { Keyring } from "@x/swim";
import { describe, expect, it } from "vitest";
import { member, memberEvent, userEvent } from "../../support/members.ts";
import { monotonicClocks } from "./monotonic-clocks.ts";
import { CoalescersLoseNothing } from "./coalescers-lose-nothing.ts";
import { DeliveredOnce } from "./delivered-once.ts";
import { LeftIsNotFailed } from "./left-is-not-failed.ts";
import { keyRingDifferences } from "./key-rings-agree.ts";
import { limitsHold } from "./limits-hold.ts";
import { snapshotDifferences } from "./snapshot-round-trip.ts";
import { noLostTimers } from "./no-lost-timers.ts";

/** A stub of `Serf` whose state the test sets directly. */
class StubCore {
  state = "alive";
  lamportTimes = { member: 5n, event: 5n, query: 5n };
  depth = 0;
  deadlineMs = 0;
  readonly options = { maxQueueDepth: 4, swim: { probeIntervalMs: 100 } };

  queueDepth(): number {
    return this.depth;
  }
  nextDeadlineMs(): number {
    return this.deadlineMs;
  }
  members(): readonly unknown[] {
    return [member("m1")];
  }
}

function show(checker: Checker<Serf>, core: StubCore): string | undefined {
  const step = { name: "m0", core: core as unknown as Serf, cause: "timeout", nowMs: 0 };
  return checker.observe(step as Step<Serf>);
}

const REMEMBERED: RecoveredState = {
  alive: new Map([["m1", "127.0.0.1:7946"]]),
  failed: new Map(),
  lamportTime: 4n,
  eventLamportTime: 3n,
  queryLamportTime: 0n,
};

function differences(recovered: Partial<RecoveredState>): readonly string[] {
  const core = new StubCore() as unknown as Serf;
  return snapshotDifferences(core, { ...REMEMBERED, ...recovered }, 5n);
}

describe("checkers", () => {
  it("detect keyrings with different keys or a different primary key", () => {
    const [one, two] = [new Uint8Array(16).fill(1), new Uint8Array(16).fill(2)];
    const ring = (keys: readonly Uint8Array[]): Keyring => Keyring.create(keys, keys[0]);
    const beside = (other: Keyring): readonly string[] =>
      keyRingDifferences(
        new Map([
          ["m0", ring([one, two])],
          ["m1", other],
        ]),
      );

    expect(beside(ring([one, two]))).toEqual([]);
    expect(beside(ring([two, one]))).toEqual([
      "m1 holds key 2 (primary), key 1, m0 key 1 (primary), key 2",
    ]);
    expect(beside(ring([one]))).toHaveLength(1);
  });

  it.each(["member", "event", "query"] as const)(
    "detect the %s clock moving backwards",
    (clock) => {
      const checker = monotonicClocks();
      const core = new StubCore();
      expect(show(checker, core)).toBeUndefined();
      core.lamportTimes = { ...core.lamportTimes, [clock]: 4n };

      expect(show(checker, core)).toBe(`${clock} clock of m0 went from 5 to 4`);
    },
  );

  it("detect a duplicate delivery, but allow two events with the same name", () => {
    const checker = new DeliveredOnce();
    for (const time of [1n, 2n]) checker.hear("m0", userEvent("deploy", time));
    checker.hear("m1", userEvent("deploy", 1n));
    expect(checker.observe()).toBeUndefined();
    checker.hear("m0", userEvent("deploy", 2n));

    expect(checker.observe()).toMatch("deploy  at 2");
    expect(checker.deliveryCount).toBe(3);
  });

  it("detect a failure reported after a leave, unless the member rejoined", () => {
    const checker = new LeftIsNotFailed();
    for (const kind of ["member-leave", "member-join", "member-failed", "member-leave"] as const) {
      checker.hear("m0", memberEvent(kind, member("m1")));
    }
    expect(checker.observe()).toBeUndefined();
    checker.hear("m0", memberEvent("member-failed", member("m1")));

    expect(checker.observe()).toBe("m0 was told that m1 failed, after it had left");
    expect(checker.departureCount).toBe(2);
  });

  it("detect a queue above its limit", () => {
    const core = new StubCore();
    core.depth = 5;

    expect(show(limitsHold(), core)).toMatch("queue of m0 holds 5");
  });

  it("detect a running core with no timer scheduled", () => {
    const core = new StubCore();
    core.deadlineMs = Infinity;

    expect(
      show(
        noLostTimers(() => false),
        core,
      ),
    ).toMatch("wants to be woken");
    core.state = "shutdown";
    expect(
      show(
        noLostTimers(() => false),
        core,
      ),
    ).toBeUndefined();
  });

  it("detect events that a coalescer lost or invented, but allow superseded events", () => {
    const checker = new CoalescersLoseNothing();
    checker.happened("m0", memberEvent("member-join", member("m1")));
    checker.happened("m0", memberEvent("member-failed", member("m1")));
    checker.happened("m0", userEvent("deploy", 1n));
    checker.happened("m0", userEvent("deploy", 2n));
    checker.happened("m0", userEvent("page", 3n, { coalesce: false }));
    expect(checker.missing("m0")).toHaveLength(3);

    checker.hear("m0", memberEvent("member-failed", member("m1")));
    checker.hear("m0", userEvent("deploy", 2n));
    checker.hear("m0", userEvent("page", 3n, { coalesce: false }));
    expect(checker.missing("m0")).toEqual([]);

    checker.hear("m0", userEvent("rumour", 4n));
    expect(checker.missing("m0")).toEqual(["invented rumour at 4 ()"]);
  });

  it("detect a tag change that was never delivered", () => {
    const checker = new CoalescersLoseNothing();
    const [old, fresh] = [member("m1", { tags: { v: "1" } }), member("m1", { tags: { v: "2" } })];
    for (const learn of [checker.happened.bind(checker), checker.hear.bind(checker)]) {
      learn("m0", memberEvent("member-join", old));
    }
    checker.happened("m0", memberEvent("member-update", fresh));

    expect(checker.missing("m0")).toEqual([
      'm1: member-join [["v","2"]], told member-join [["v","1"]]',
    ]);
  });

  it("detect missing or impossible state in a snapshot", () => {
    expect(differences({})).toEqual([]);
    expect(differences({ alive: new Map() })).toHaveLength(1);
    expect(differences({ lamportTime: 3n })).toEqual(["member clock 5, remembered 3"]);
    expect(differences({ eventLamportTime: 5n })).toEqual(["event clock 5, remembered 5"]);
  });
});
