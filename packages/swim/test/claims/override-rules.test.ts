import { describe, expect, it } from "vitest";
import type { MemberState } from "../../src/member.ts";
import {
  judgeAlive,
  judgeDead,
  judgeSuspect,
  type AliveClaimFacts,
  type AliveVerdict,
  type DeadVerdict,
  type SuspectVerdict,
} from "../../src/claims/override-rules.ts";

/**
 * The incarnation that is on record for the member before a claim arrives. Each rule is tested with
 * claims at incarnations 4 (older), 5 (equal) and 6 (newer).
 */
const KNOWN = 5;
type ByIncarnation<Verdict> = readonly [older: Verdict, equal: Verdict, newer: Verdict];

function alive(state: MemberState, circumstances: Partial<AliveClaimFacts> = {}): AliveVerdict[] {
  return [4, 5, 6].map((incarnation) =>
    judgeAlive(
      { state, incarnation: KNOWN },
      {
        incarnation,
        isSelf: false,
        isSameDescription: true,
        isSameAddress: true,
        isReclaimable: false,
        keepsTombstones: false,
        ...circumstances,
      },
    ),
  );
}

function suspect(state: MemberState, isSelf = false): SuspectVerdict[] {
  return [4, 5, 6].map((incarnation) =>
    judgeSuspect(
      { state, incarnation: KNOWN },
      { incarnation, isSelf, isSuspicionRunning: state === "suspect" },
    ),
  );
}

function dead(
  state: MemberState,
  circumstances: { isSelfReported?: boolean; isSelf?: boolean; isLeaving?: boolean } = {},
): DeadVerdict[] {
  return [4, 5, 6].map((incarnation) =>
    judgeDead(
      { state, incarnation: KNOWN },
      { incarnation, isSelf: false, isLeaving: false, isSelfReported: false, ...circumstances },
    ),
  );
}

describe("judgeAlive (behaviour specification §3.4)", () => {
  it.each<[MemberState, ByIncarnation<AliveVerdict>]>([
    ["alive", ["stale", "stale", "accept"]],
    ["suspect", ["stale", "stale", "accept"]],
    ["dead", ["stale", "stale", "accept"]],
    ["left", ["stale", "stale", "accept"]],
  ])("overrides state %s only with a higher incarnation", (state, verdicts) => {
    expect(alive(state)).toEqual(verdicts);
  });

  it.each<[MemberState, ByIncarnation<AliveVerdict>]>([
    ["alive", ["conflict", "conflict", "conflict"]],
    ["suspect", ["conflict", "conflict", "conflict"]],
    ["dead", ["conflict", "conflict", "conflict"]],
    ["left", ["accept", "accept", "accept"]],
  ])("judges a claim from another address against state %s", (state, verdicts) => {
    expect(alive(state, { isSameAddress: false })).toEqual(verdicts);
  });

  it("requires a higher incarnation to change address after a leave, if tombstones are enabled", () => {
    const moved = { isSameAddress: false, keepsTombstones: true };
    expect(alive("left", moved)).toEqual(["stale", "stale", "accept"]);
  });

  it("lets another address reclaim a dead member's name at any incarnation", () => {
    const moved = { isSameAddress: false, isReclaimable: true };
    expect(alive("dead", moved)).toEqual(["accept", "accept", "accept"]);
    expect(alive("suspect", moved)).toEqual(["conflict", "conflict", "conflict"]);
  });

  it("classifies a claim about the local member as stale, echo, refute or conflict", () => {
    expect(alive("alive", { isSelf: true })).toEqual(["stale", "echo", "refute"]);
    expect(alive("alive", { isSelf: true, isSameDescription: false })).toEqual([
      "stale",
      "refute",
      "refute",
    ]);
    expect(alive("alive", { isSelf: true, isSameAddress: false })).toEqual([
      "conflict",
      "conflict",
      "conflict",
    ]);
  });
});

describe("judgeSuspect (behaviour specification §3.4)", () => {
  it.each<[MemberState, ByIncarnation<SuspectVerdict>]>([
    ["alive", ["stale", "accept", "accept"]],
    ["suspect", ["stale", "confirm", "confirm"]],
    ["dead", ["stale", "stale", "stale"]],
    ["left", ["stale", "stale", "stale"]],
  ])("judges a claim against state %s", (state, verdicts) => {
    expect(suspect(state)).toEqual(verdicts);
  });

  it("refutes a claim about the local member", () => {
    expect(suspect("alive", true)).toEqual(["stale", "refute", "refute"]);
  });

  it("ignores a claim about an unknown member", () => {
    const claim = { incarnation: 9, isSelf: false, isSuspicionRunning: false };
    expect(judgeSuspect(undefined, claim)).toBe("stale");
  });
});

describe("judgeDead (behaviour specification §3.4)", () => {
  it.each<[MemberState, ByIncarnation<DeadVerdict>]>([
    ["alive", ["stale", "dead", "dead"]],
    ["suspect", ["stale", "dead", "dead"]],
    ["dead", ["stale", "stale", "stale"]],
    ["left", ["stale", "stale", "stale"]],
  ])("judges a claim against state %s", (state, verdicts) => {
    expect(dead(state)).toEqual(verdicts);
  });

  it.each<[MemberState, ByIncarnation<DeadVerdict>]>([
    ["alive", ["stale", "left", "left"]],
    ["suspect", ["stale", "left", "left"]],
    ["dead", ["stale", "stale", "stale"]],
    ["left", ["stale", "stale", "stale"]],
  ])("judges a graceful leave against state %s", (state, verdicts) => {
    expect(dead(state, { isSelfReported: true })).toEqual(verdicts);
  });

  it("refutes a claim about the local member unless it is leaving", () => {
    expect(dead("alive", { isSelf: true })).toEqual(["stale", "refute", "refute"]);
    expect(dead("alive", { isSelf: true, isLeaving: true, isSelfReported: true })).toEqual([
      "stale",
      "left",
      "left",
    ]);
  });

  it("ignores a claim about an unknown member", () => {
    const claim = { incarnation: 9, isSelf: false, isLeaving: false, isSelfReported: true };
    expect(judgeDead(undefined, claim)).toBe("stale");
  });
});
