import { describe, expect, it } from "vitest";
import {
  aliveOf,
  endpoint,
  CoreHarness,
  type CoreHarnessSettings,
} from "./harness/core-harness.ts";

/**
 * Creates a core with probing disabled and peers `a` to `d`, in which `b` has accused `a`. The
 * suspicion timeout is 24 s with no confirmation, 11.381 s with one confirmation and 4 s with two.
 */
function coreWithSuspect(settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness({ probeIntervalMs: 0, ...settings });
  core.receive([aliveOf("a", 2), aliveOf("b", 3), aliveOf("c", 4), aliveOf("d", 5)]);
  accuse(core, "b");
  core.takeSent();
  return core;
}

function accuse(core: CoreHarness, from: string): void {
  core.receive({ kind: "suspect", incarnation: 1, node: "a", from });
}

/**
 * Advances the clock by `durationMs`, and returns the state of the suspect `a` at two moments: 1 ms
 * before the end, and at the end.
 */
function statesAround(core: CoreHarness, durationMs: number): readonly (string | undefined)[] {
  core.advance(durationMs - 1);
  const before = core.swim.member("a")?.state;
  core.advance(1);
  return [before, core.swim.member("a")?.state];
}

/** Advances the clock while acking every ping. */
function advanceAckingPings(core: CoreHarness, durationMs: number): void {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
    for (const { messages, target } of core.takeSent()) {
      const [first] = messages;
      if (first?.kind !== "ping") continue;
      const { sequenceNumber } = first;
      core.receive({ kind: "ack", sequenceNumber, payload: new Uint8Array(0) }, target);
    }
    core.advance(100);
  }
}

describe("a confirmation that would expire the suspicion immediately", () => {
  it("notifies the suspect and gives it a one-second grace period to refute", () => {
    const core = coreWithSuspect();
    core.advance(20_000);
    core.takeSent();

    accuse(core, "c");
    core.advance(0);

    const [packet, ...others] = core.takeSent();
    expect(packet?.target).toEqual(endpoint(2));
    expect(packet?.messages).toMatchObject([{ kind: "suspect", node: "a", from: "self" }]);
    expect(others).toEqual([]);
    expect(statesAround(core, 1_000)).toEqual(["suspect", "dead"]);
  });

  it("notifies the suspect by UDP only, even if it arrives exactly at the new deadline", () => {
    const core = coreWithSuspect();
    core.advance(11_381);

    accuse(core, "c");
    core.advance(0);

    expect(core.takeMessages()).toMatchObject([{ kind: "suspect", node: "a", from: "self" }]);
    expect(core.dialled()).toEqual([]);
    expect(statesAround(core, 1_000)).toEqual(["suspect", "dead"]);
  });

  it("grants one probe interval of grace if probing is enabled", () => {
    const core = coreWithSuspect({ probeIntervalMs: 2_000 });
    advanceAckingPings(core, 40_000);

    accuse(core, "c");

    expect(statesAround(core, 2_000)).toEqual(["suspect", "dead"]);
  });

  it("does not cause a death if a refutation follows", () => {
    const core = coreWithSuspect();
    core.advance(20_000);

    accuse(core, "c");
    core.advance(5);
    core.receive(aliveOf("a", 2, { incarnation: 2 }));
    core.advance(60_000);

    expect(core.eventNames()).not.toContain("member-left a");
    expect(core.swim.member("a")?.state).toBe("alive");
  });

  it("grants a grace period that further confirmations do not extend", () => {
    const core = coreWithSuspect();
    core.advance(20_000);
    accuse(core, "c");
    core.advance(500);

    accuse(core, "d");

    expect(statesAround(core, 500)).toEqual(["suspect", "dead"]);
  });

  it("stops the repeated notifications that an unconfirmed suspect receives", () => {
    const core = coreWithSuspect();
    core.advance(18_500);
    core.takeSent();

    accuse(core, "c");

    expect(statesAround(core, 1_000)).toEqual(["suspect", "dead"]);
    expect(core.takeMessages().filter(({ kind }) => kind === "suspect")).toHaveLength(1);
  });
});

describe("a timely confirmation", () => {
  it.each([
    ["one", ["c"], 11_381],
    ["all expected", ["c", "d"], 4_000],
  ])("shortens the timeout without notifying the suspect (%s)", (_title, accusers, endMs) => {
    const core = coreWithSuspect();
    core.advance(100);
    for (const accuser of accusers) accuse(core, accuser);

    expect(statesAround(core, endMs - 100)).toEqual(["suspect", "dead"]);
    expect(core.takeMessages()).toEqual([]);
  });

  it("leaves the suspect at least one second to refute", () => {
    const core = coreWithSuspect();
    core.advance(3_500);
    accuse(core, "c");
    accuse(core, "d");

    expect(statesAround(core, 1_000)).toEqual(["suspect", "dead"]);
    expect(core.takeMessages()).toEqual([]);
  });

  it("has no effect if the timeout is fixed, as in the original SWIM", () => {
    const core = coreWithSuspect({ suspicionMaxTimeoutMultiplier: 1 });
    core.advance(3_900);
    accuse(core, "c");

    expect(statesAround(core, 100)).toEqual(["suspect", "dead"]);
  });
});
