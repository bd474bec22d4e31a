import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { areSpreadOut } from "../../src/model/latency-spread.ts";
import { summaryOf } from "../../src/model/cluster-summary.ts";
import { record, records } from "../support/member-records.ts";

function loaded(count: number): ClusterModel {
  const model = new ClusterModel();
  model.membersListed(records(count), 1_000);
  return model;
}

describe("ClusterModel", () => {
  it("says that all is well, and of how many", () => {
    expect(summaryOf(loaded(42))).toMatchObject({
      tone: "calm",
      sentence: "All 42 members are alive.",
    });
  });

  it("names who has failed, the first one first, and when", () => {
    const model = loaded(42);
    model.happened({ kind: "member-failed", atMs: 5_000, names: ["m7"] }, false);
    model.happened({ kind: "member-failed", atMs: 3_000, names: ["m3"] }, false);
    const { named, sentence, tone } = summaryOf(model);

    expect(tone).toBe("failure");
    expect(sentence).toBe("2 of 42 members have failed:");
    expect(named.map(({ name, sinceMs }) => [name, sinceMs])).toEqual([
      ["m3", 3_000],
      ["m7", 5_000],
    ]);
  });

  it("knows since when from the past that is told after the list", () => {
    const model = new ClusterModel();
    model.membersListed([record("a"), record("b", { status: "failed" })], 60_000);
    expect(model.members.get("b")?.isSinceExact).toBe(false);

    model.happened({ kind: "member-failed", atMs: 20_000, names: ["b"] }, true);

    expect(model.members.get("b")).toMatchObject({ isSinceExact: true, sinceMs: 20_000 });
    expect(model.members.get("a")?.condition).toBe("alive");
  });

  it("dates a second failure by itself, if both came before the page was opened", () => {
    const model = new ClusterModel();
    model.membersListed([record("a"), record("b", { status: "failed" })], 60_000);

    model.happened({ kind: "member-failed", atMs: 20_000, names: ["b"] }, true);
    model.happened({ kind: "member-join", atMs: 30_000, names: ["b"] }, true);
    model.happened({ kind: "member-failed", atMs: 50_000, names: ["b"] }, true);

    expect(model.members.get("b")?.sinceMs).toBe(50_000);
  });

  it("dates a second failure by itself, if only lists have told of the return and of it", () => {
    const model = loaded(2);
    model.happened({ kind: "member-failed", atMs: 20_000, names: ["m1"] }, false);

    model.membersListed(records(2), 30_000);
    model.membersListed([record("m0"), record("m1", { status: "failed" })], 50_000);

    expect(model.members.get("m1")?.sinceMs).toBe(50_000);
  });

  it("finds what failed members have in common, and what came before", () => {
    const model = new ClusterModel();
    const members = records(9).map((each, index) => ({
      ...each,
      tags: { dc: index < 3 ? "paris" : "oslo", role: "web" },
    }));
    model.membersListed(members, 1_000);
    model.happened({ kind: "user", atMs: 2_000, name: "deploy", payload: "v2" }, false);
    model.happened({ kind: "member-failed", atMs: 9_000, names: ["m0", "m1", "m2"] }, false);
    const { before, sharedTag } = summaryOf(model);

    expect(sharedTag).toEqual({ text: "dc=paris", healthyCount: 0 });
    expect(before).toMatchObject({ kind: "user", name: "deploy", payload: "v2" });
  });

  it("tells a suspicion apart from a failure, and clears it", () => {
    const model = loaded(3);
    model.happened({ kind: "member-suspected", atMs: 2_000, names: ["m1"] }, false);
    expect(model.counts).toMatchObject({ suspect: 1, alive: 2 });
    expect(summaryOf(model).sentence).toBe("1 of 3 members is not responding:");

    model.membersListed(records(3), 3_000);
    expect(model.members.get("m1")?.condition).toBe("suspect");

    model.happened({ kind: "suspicion-refuted", atMs: 4_000, names: ["m1"] }, false);
    expect(model.counts).toMatchObject({ suspect: 0, alive: 3 });
  });

  it("does not bring back a failed member whose suspicion ends", () => {
    const model = loaded(3);
    model.happened({ kind: "member-suspected", atMs: 2_000, names: ["m1"] }, false);
    model.happened({ kind: "member-failed", atMs: 3_000, names: ["m1"] }, false);
    model.happened({ kind: "suspicion-refuted", atMs: 4_000, names: ["m1"] }, false);

    expect(model.members.get("m1")?.condition).toBe("failed");
    expect(model.timeline.entries.map(({ kind }) => kind)).toEqual(["member-failed"]);
  });

  it("keeps the place of a member that has no coordinate any more", () => {
    const model = loaded(2);
    const coordinate = { vector: [0.01], error: 0, adjustment: 0, height: 0.001 };
    model.coordinatesKnown(new Map([["m0", coordinate]]));
    model.coordinatesKnown(new Map());

    expect(model.members.get("m0")?.coordinate).toBe(coordinate);
  });

  it("gives no round-trip time to a member that has failed", () => {
    const model = loaded(2);
    const place = (x: number) => ({ vector: [x], error: 0.1, adjustment: 0, height: 0 });
    model.figuresRead({ agent: { name: "m0" } }, 1_000);
    model.coordinatesKnown(
      new Map([
        ["m0", place(0)],
        ["m1", place(0.04)],
      ]),
    );
    expect(model.members.get("m1")?.rttMs).toBeCloseTo(40);

    model.happened({ kind: "member-failed", atMs: 2_000, names: ["m1"] }, false);
    expect(model.members.get("m1")?.rttMs).toBeUndefined();
  });

  it.each([
    ["one network", [0, 0.2, 0.4, 0.9, 0.3], false],
    ["one network with a busy machine", [0, 0.2, 0.4, 30, 0.3], false],
    ["one network, seen by an agent that has just started", [0, 20, 20.3, 20.4, 21], false],
    ["two data centres", [0, 0.2, 0.4, 30, 31], true],
  ])("has a map that is worth its space, or not: %s", (_, places, isWorth) => {
    const model = loaded(places.length);
    const at = (ms: number) => ({ vector: [ms / 1_000], error: 0.1, adjustment: 0, height: 0 });
    model.figuresRead({ agent: { name: "m0" } }, 1_000);
    model.coordinatesKnown(new Map(places.map((ms, index) => [`m${index}`, at(ms)])));

    expect(areSpreadOut(model.memberList)).toBe(isWorth);
  });

  it("shows a member that only the snapshot knows as missing, until it is back", () => {
    const model = loaded(2);
    const missing = [{ name: "m2", address: "[fd00::3]:7946" }];
    model.statusRead({ ...model.status, missing }, 2_000);
    model.membersListed(records(2), 3_000);
    expect(summaryOf(model).sentence).toBe("1 of 3 members is missing:");

    model.membersListed(records(3), 4_000);
    model.statusRead({ ...model.status, missing }, 4_000);
    expect(summaryOf(model).sentence).toBe("All 3 members are alive.");
  });

  it("does not call an agent well that has not found its cluster", () => {
    const model = loaded(1);
    model.statusRead({ ...model.status, doubt: "no seed answers" }, 2_000);

    expect(summaryOf(model).sentence).toBe("This agent has not joined its cluster.");
  });

  it("does not say that nobody has failed in a time of which it knows nothing", () => {
    const model = loaded(3);
    model.happened({ kind: "member-join", atMs: 2_000, names: ["m1"] }, true);
    model.happened({ kind: "gap", atMs: 2_000, count: 0 }, true);
    model.happened({ kind: "member-join", atMs: 90_000, names: ["m2"] }, false);

    expect(summaryOf(model).quiet).toEqual({ kind: "no-failure", sinceMs: 90_000 });
  });

  it("forgets members that are listed no more", () => {
    const model = loaded(5);
    model.membersListed(records(2), 2_000);

    expect([...model.members.keys()]).toEqual(["m0", "m1"]);
    expect(model.counts.alive).toBe(2);
  });
});
