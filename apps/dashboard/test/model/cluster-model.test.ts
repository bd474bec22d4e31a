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
  it("summarises a healthy cluster with its member count", () => {
    expect(summaryOf(loaded(42))).toMatchObject({
      tone: "calm",
      sentence: "All 42 members are alive.",
    });
  });

  it("lists failed members with their failure times, oldest first", () => {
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

  it("backfills a failure time from history that arrives after the member list", () => {
    const model = new ClusterModel();
    model.membersListed([record("a"), record("b", { status: "failed" })], 60_000);
    expect(model.members.get("b")?.isSinceExact).toBe(false);

    model.happened({ kind: "member-failed", atMs: 20_000, names: ["b"] }, true);

    expect(model.members.get("b")).toMatchObject({ isSinceExact: true, sinceMs: 20_000 });
    expect(model.members.get("a")?.condition).toBe("alive");
  });

  it("uses the time of the latest failure when history contains two", () => {
    const model = new ClusterModel();
    model.membersListed([record("a"), record("b", { status: "failed" })], 60_000);

    model.happened({ kind: "member-failed", atMs: 20_000, names: ["b"] }, true);
    model.happened({ kind: "member-join", atMs: 30_000, names: ["b"] }, true);
    model.happened({ kind: "member-failed", atMs: 50_000, names: ["b"] }, true);

    expect(model.members.get("b")?.sinceMs).toBe(50_000);
  });

  it("updates the failure time if only member lists show a rejoin and second failure", () => {
    const model = loaded(2);
    model.happened({ kind: "member-failed", atMs: 20_000, names: ["m1"] }, false);

    model.membersListed(records(2), 30_000);
    model.membersListed([record("m0"), record("m1", { status: "failed" })], 50_000);

    expect(model.members.get("m1")?.sinceMs).toBe(50_000);
  });

  it("gives no exact time for a failure that it missed during an interruption", () => {
    const model = loaded(1);

    model.interrupted();
    model.membersListed([record("m0", { status: "failed" })], 50_000);

    expect(model.members.get("m0")).toMatchObject({ condition: "failed", isSinceExact: false });
  });

  it("finds the failed members' common tag and the preceding event", () => {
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

  it.each([
    ["before the page was opened", []],
    ["a minute earlier", [{ kind: "member-failed", atMs: -50_000, names: ["old"] } as const]],
  ])("names the change before the latest failures, although a member failed %s", (_, history) => {
    const model = new ClusterModel();
    model.happened({ kind: "user", atMs: -60_000, name: "backup", payload: "" }, true);
    for (const event of history) model.happened(event, true);
    model.membersListed([...records(9), record("old", { status: "failed" })], 1_000);
    model.happened({ kind: "user", atMs: 2_000, name: "deploy", payload: "" }, false);
    model.happened({ kind: "member-failed", atMs: 9_000, names: ["m1"] }, false);
    model.happened({ kind: "user", atMs: 10_000, name: "tick", payload: "" }, false);
    model.happened({ kind: "member-failed", atMs: 12_000, names: ["m2"] }, false);

    expect(summaryOf(model)).toMatchObject({
      before: { name: "deploy" },
      firstFailed: { name: "m1" },
    });
  });

  it("reports the recovery of a member that failed before the known history", () => {
    const model = new ClusterModel();
    model.membersListed([record("a", { status: "failed" })], 1_000);

    model.happened({ kind: "member-join", atMs: 5_000, names: ["a"] }, false);

    expect(model.timeline.entries).toMatchObject([{ kind: "member-recovered" }]);
  });

  it("reports a recovery that the first member list already shows", () => {
    const model = new ClusterModel();
    model.happened({ kind: "member-failed", atMs: 0, names: ["a"] }, true);
    model.membersListed([record("a")], 101_000);

    model.happened({ kind: "member-join", atMs: 102_000, names: ["a"] }, false);

    expect(model.timeline.entries.at(-1)?.kind).toBe("member-recovered");
  });

  it("reports a recovery whose failure event was lost", () => {
    const model = loaded(1);
    model.happened({ kind: "gap", atMs: 2_000, count: 0 }, false);
    model.membersListed([record("m0", { status: "failed" })], 3_000);

    model.happened({ kind: "member-join", atMs: 9_000, names: ["m0"] }, false);

    expect(model.timeline.entries.at(-1)?.kind).toBe("member-recovered");
  });

  it("does not call a leaving member alive", () => {
    const model = new ClusterModel();
    model.membersListed([...records(4), record("a", { status: "leaving" })], 0);

    expect(summaryOf(model).sentence).toBe("4 members are alive, and 1 is leaving.");
  });

  it("does not date the other members from the agent's own start", () => {
    const model = loaded(2);
    model.statsRead({ agent: { name: "m0" } }, 1_000);

    model.happened({ kind: "member-join", atMs: 5_000, names: ["m0", "m1"] }, false);
    model.happened({ kind: "member-join", atMs: 30_000, names: ["m2"] }, false);
    model.membersListed(records(3), 31_000);

    expect(model.memberList.map(({ isSinceExact }) => isSinceExact)).toEqual([true, false, true]);
  });

  it("counts replayed events in the rate, as a lower bound until it has seen a whole minute", () => {
    const model = new ClusterModel();
    const rate = () => [
      model.statsHistory.latest("messagesPerMinute"),
      model.statsHistory.isRatePartial,
    ];
    for (let index = 1; index <= 1_300; index += 1)
      model.happened({ kind: "user", atMs: index * 10, name: "tick", payload: `${index}` }, true);

    model.membersListed(records(1), 20_000);
    expect(rate()).toEqual([1_300, true]);

    model.statsRead({}, 70_000);
    expect(rate()).toEqual([300, false]);
  });

  it("shows a member as suspect until the suspicion is refuted", () => {
    const model = loaded(3);
    model.happened({ kind: "member-suspected", atMs: 2_000, names: ["m1"] }, false);
    expect(model.counts).toMatchObject({ suspect: 1, alive: 2 });
    expect(summaryOf(model).sentence).toBe("1 of 3 members is not responding:");

    model.membersListed(records(3), 3_000);
    expect(model.members.get("m1")?.condition).toBe("suspect");

    model.happened({ kind: "suspicion-refuted", atMs: 4_000, names: ["m1"] }, false);
    expect(model.counts).toMatchObject({ suspect: 0, alive: 3 });
  });

  it("ignores a refutation for a member that has already failed", () => {
    const model = loaded(3);
    model.happened({ kind: "member-suspected", atMs: 2_000, names: ["m1"] }, false);
    model.happened({ kind: "member-failed", atMs: 3_000, names: ["m1"] }, false);
    model.happened({ kind: "suspicion-refuted", atMs: 4_000, names: ["m1"] }, false);

    expect(model.members.get("m1")?.condition).toBe("failed");
    expect(model.timeline.entries.map(({ kind }) => kind)).toEqual(["member-failed"]);
  });

  it("retains a member's last coordinate when it is no longer reported", () => {
    const model = loaded(2);
    const coordinate = { vector: [0.01], error: 0, adjustment: 0, height: 0.001 };
    model.coordinatesRead(new Map([["m0", coordinate]]));
    model.coordinatesRead(new Map());

    expect(model.members.get("m0")?.coordinate).toBe(coordinate);
  });

  it("has no RTT for a failed member", () => {
    const model = loaded(2);
    const place = (x: number) => ({ vector: [x], error: 0.1, adjustment: 0, height: 0 });
    model.statsRead({ agent: { name: "m0" } }, 1_000);
    model.coordinatesRead(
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
  ])("shows the map by default only if RTTs vary: %s", (_, places, isWorth) => {
    const model = loaded(places.length);
    const at = (ms: number) => ({ vector: [ms / 1_000], error: 0.1, adjustment: 0, height: 0 });
    model.statsRead({ agent: { name: "m0" } }, 1_000);
    model.coordinatesRead(new Map(places.map((ms, index) => [`m${index}`, at(ms)])));

    expect(areSpreadOut(model.memberList)).toBe(isWorth);
  });

  it("shows a member known only from the snapshot as missing until it rejoins", () => {
    const model = loaded(2);
    const missing = [{ name: "m2", address: "[fd00::3]:7946" }];
    model.statusRead({ ...model.status, missing }, 2_000);
    model.membersListed(records(2), 3_000);
    expect(summaryOf(model).sentence).toBe("1 of 3 members is missing:");

    model.membersListed(records(3), 4_000);
    model.statusRead({ ...model.status, missing }, 4_000);
    expect(summaryOf(model).sentence).toBe("All 3 members are alive.");
  });

  it("warns if the agent has not joined its cluster", () => {
    const model = loaded(1);
    model.statusRead({ ...model.status, doubt: "no seed answers" }, 2_000);

    expect(summaryOf(model).sentence).toBe("This agent has not joined its cluster.");
  });

  it("starts the failure-free period after the last gap in the events", () => {
    const model = loaded(3);
    model.happened({ kind: "member-join", atMs: 2_000, names: ["m1"] }, true);
    model.happened({ kind: "gap", atMs: 2_000, count: 0 }, true);
    model.happened({ kind: "member-join", atMs: 90_000, names: ["m2"] }, false);

    expect(summaryOf(model).quiet).toEqual({ kind: "no-failure", sinceMs: 90_000 });
  });

  it("removes members that are no longer listed", () => {
    const model = loaded(5);
    model.membersListed(records(2), 2_000);

    expect([...model.members.keys()]).toEqual(["m0", "m1"]);
    expect(model.counts.alive).toBe(2);
  });
});
