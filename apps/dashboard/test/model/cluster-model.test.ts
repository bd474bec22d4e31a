import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { summaryOf, titleOf } from "../../src/model/cluster-summary.ts";
import { rttRangeText } from "../../src/model/member-view.ts";
import { firstPage } from "../support/history-pages.ts";
import { record, records } from "../support/member-records.ts";

function loaded(count: number): ClusterModel {
  const model = new ClusterModel();
  model.membersListed(records(count), 1_000);
  return model;
}

const failed = (name: string, sinceMs: number) => record(name, { status: "failed", sinceMs });

describe("ClusterModel", () => {
  it("summarises a healthy cluster with its member count", () => {
    expect(summaryOf(loaded(42))).toMatchObject({
      tone: "calm",
      sentence: "All 42 members are alive.",
    });
  });

  it("lists failed members with their failure times, oldest first", () => {
    const model = new ClusterModel();
    model.membersListed([...records(40), failed("a", 5_000), failed("b", 3_000)], 5_000);
    const { named, sentence, tone } = summaryOf(model);

    expect(tone).toBe("failure");
    expect(sentence).toBe("2 of 42 members have failed:");
    expect(named.map(({ name, sinceMs }) => [name, sinceMs])).toEqual([
      ["b", 3_000],
      ["a", 5_000],
    ]);
  });

  it("finds the failed members' common tag", () => {
    const model = new ClusterModel();
    const members = records(9).map(({ name }, index) =>
      index < 3
        ? record(name, { status: "failed", tags: { dc: "paris", role: "web" } })
        : record(name, { tags: { dc: "oslo", role: "web" } }),
    );
    model.membersListed(members, 1_000);

    expect(summaryOf(model).sharedTag).toEqual({ text: "dc=paris", healthyCount: 0 });
  });

  it("does not call a leaving member alive", () => {
    const model = new ClusterModel();
    model.membersListed([...records(4), record("a", { status: "leaving" })], 0);

    expect(summaryOf(model).sentence).toBe("4 members are alive, and 1 is leaving.");
  });

  it("counts recorded events in the rate, as a lower bound until the history spans a minute", () => {
    const model = new ClusterModel();
    const rate = () => [
      model.statsHistory.latest("messagesPerMinute"),
      model.statsHistory.isRatePartial,
    ];
    const tick = { kind: "user", name: "tick", payload: "" } as const;
    model.historyRead(
      firstPage(Array.from({ length: 1_300 }, (_, index) => [10 + index * 10, tick])),
    );

    model.membersListed(records(1), 20_000);
    expect(rate()).toEqual([1_300, true]);

    model.statsRead({}, 70_000);
    expect(rate()).toEqual([300, false]);
  });

  it.each([{ kind: "coalesced", name: "tick", payload: "" }, { kind: "gap" }] as const)(
    "gives the rate as a lower bound for a minute after a $kind record",
    (fact) => {
      const model = loaded(1);
      model.historyRead(firstPage([[100_000, fact]]));

      const isPartial = [159_000, 161_000].map((atMs) => {
        model.statsRead({}, atMs);
        return model.statsHistory.isRatePartial;
      });

      expect(isPartial).toEqual([true, false]);
    },
  );

  it.each([
    ["suspect", "1 of 3 members is not responding:"],
    ["missing", "1 of 3 members is missing:"],
  ] as const)("reports a %s member until it is alive again", (condition, sentence) => {
    const model = loaded(3);
    model.membersListed([...records(2), record("m2", { condition })], 2_000);
    expect(summaryOf(model).sentence).toBe(sentence);

    model.membersListed(records(3), 3_000);
    expect(summaryOf(model).sentence).toBe("All 3 members are alive.");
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

    model.membersListed([record("m0"), failed("m1", 2_000)], 2_000);
    expect(model.members.get("m1")?.rttMs).toBeUndefined();
  });

  it.each([
    ["one member", [10], undefined],
    ["two members", [10, 40], "30 ms"],
    ["one distant member", [10, 10.2, 10.4, 235], "0.2 ms to 225 ms"],
    ["a member that has measured nothing yet", [10, 10.2, 0], "0.2 ms"],
  ])("gives the range of RTTs with %s", (_, places, text) => {
    const model = loaded(places.length);
    const at = (ms: number) => ({ vector: [ms / 1_000], error: 0.1, adjustment: 0, height: 0 });
    model.statsRead({ agent: { name: "m0" } }, 1_000);
    model.coordinatesRead(new Map(places.map((ms, index) => [`m${index}`, at(ms)])));

    expect(rttRangeText(model.memberList)).toBe(text);
  });

  it("warns if the agent has not joined its cluster", () => {
    const model = loaded(1);
    model.statusRead({ ...model.status, doubt: "no seed answers" });

    expect(summaryOf(model).sentence).toBe("This agent has not joined its cluster.");
  });

  it("does not say that an agent has not joined if it lists other members", () => {
    const model = loaded(5);
    model.statusRead({ ...model.status, doubt: "services are still being fetched" });

    expect(summaryOf(model).sentence).toBe("5 members are listed so far.");
    expect(titleOf(model)).toBe("Incomplete list – Serf");
  });

  it("removes members that are no longer listed", () => {
    const model = loaded(5);
    model.membersListed(records(2), 2_000);

    expect([...model.members.keys()]).toEqual(["m0", "m1"]);
    expect(model.counts.alive).toBe(2);
  });
});
