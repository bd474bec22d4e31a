import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { entryText } from "../../src/model/entry-text.ts";
import { memberFilter } from "../../src/model/member-filter.ts";
import { troublesOf } from "../../src/model/services.ts";
import { caveatsOf, serviceSummaryOf } from "../../src/model/summary.ts";
import type { MemberRecord } from "../../src/source/cluster-source.ts";
import { record } from "../support/member-records.ts";

const passing = { tags: { "service.web": "80:passing" } };
const critical = { tags: { "service.web": "80:critical" } };
const drained = { tags: { ...passing.tags, "serf.drain": "new disk" } };
const database = { tags: { role: "db" } };

function modelOf(...members: readonly Partial<MemberRecord>[]): ClusterModel {
  const model = new ClusterModel();
  model.membersListed(
    members.map((more, index) => record(`m${index}`, more)),
    1_000,
  );
  return model;
}

describe("the services of the page", () => {
  it.each<[string | undefined, Partial<MemberRecord>[]]>([
    [undefined, [{}]],
    ["web is up.", [passing, drained, { ...passing, status: "left" }]],
    ["Both services are up.", [passing, database]],
    ["web runs on 1 of 2 instances.", [passing, critical, database]],
    ["web runs on 1 of 2 instances.", [passing, { ...passing, status: "failed" }]],
    ["web has no usable instance.", [critical, drained, database]],
    ["db and web have no usable instance.", [critical, { ...database, status: "failed" }]],
  ])("are summed up as %j", (sentence, members) => {
    expect(serviceSummaryOf(modelOf(...members))?.sentence).toBe(sentence);
  });

  const failed = { ...passing, status: "failed" } as const;
  it.each<[Partial<MemberRecord>[], string[]]>([
    [
      [drained, failed, critical, passing],
      ["m2 critical", "m1 failed", "m0 draining"],
    ],
    [
      [failed, failed, failed, failed, critical, critical, drained],
      ["m4 critical", "m5 critical", "m0 failed", "m6 draining", "3 more failed"],
    ],
  ])("name an instance in every state that does not pass (%#)", (members, lines) => {
    const cards = modelOf(...members).services.map(troublesOf);

    expect(
      cards.flatMap(({ named, unnamed }) => [
        ...named.map(({ member, state }) => `${member.name} ${state}`),
        ...unnamed.map(({ count, state }) => `${count} more ${state}`),
      ]),
    ).toEqual(lines);
  });

  it("begin with the one that has the smallest usable share, since the page may not show all", () => {
    const lostDatabase = { ...database, status: "failed" } as const;
    const cache = { tags: { role: "cache" } };
    const { services } = modelOf(cache, database, database, lostDatabase, passing, critical);

    expect(services.map(({ name }) => name)).toEqual(["web", "db", "cache"]);
  });

  it("can be searched for by their state", () => {
    const { memberList } = modelOf(passing, critical, drained);
    const found = memberList.filter(memberFilter("service:web:draining"));

    expect(found.map(({ name }) => name)).toEqual(["m2"]);
  });

  it("are not called up while a member is missing, whose services nobody knows", () => {
    const model = modelOf(passing, passing);
    model.statusRead(
      { ...model.status, missing: [{ name: "db-1", address: "[fd00::3]:7946" }] },
      2_000,
    );

    expect(serviceSummaryOf(model)).toBeUndefined();
    expect(caveatsOf(model).join()).toContain("Its services are not counted");
  });

  it("tell of a check that fails during a drain", () => {
    const model = modelOf(drained);
    const members = [record("m0", { tags: { ...drained.tags, ...critical.tags } })];
    model.happened({ kind: "member-update", atMs: 3_000, names: ["m0"], members }, false);

    expect(model.timeline.entries.map(entryText)).toEqual([
      { subject: "m0", verb: "reports web is critical and draining" },
    ]);
  });

  it("are up while the other instances stand by, but not without an active one", () => {
    const model = modelOf(passing, critical, critical);
    const read = (m1: string, m2: string): string | undefined => {
      model.outputsRead("web", new Map(Object.entries({ m1, m2 })));
      return serviceSummaryOf(model)?.sentence;
    };

    expect(read("standby", "connection refused")).toBe("web runs on 1 of 3 instances.");
    expect(read("standby", "Standby: a replica")).toBe("web is up.");
    model.happened({ kind: "member-failed", atMs: 2_000, names: ["m0"] }, false);
    expect(serviceSummaryOf(model)?.sentence).toBe("web has no usable instance.");
  });

  it("stay usable while their member is only suspected", () => {
    const model = modelOf(passing, passing);
    model.happened({ kind: "member-suspected", atMs: 2_000, names: ["m1"] }, false);

    expect(model.services[0]?.usableCount).toBe(2);
  });

  it("can be searched for, whichever tag announces them", () => {
    const { memberList } = modelOf(
      passing,
      database,
      { tags: { role: "web" } },
      { tags: { role: "web2" } },
    );

    expect(memberList.filter(memberFilter("service:web")).map(({ name }) => name)).toEqual([
      "m0",
      "m2",
    ]);
  });

  it("explain a change of tags in the timeline, also if a list has shown it first", () => {
    const model = modelOf(passing, passing, passing);
    const members = [
      record("m0", critical),
      record("m1", drained),
      record("m2", { tags: { ...passing.tags, dc: "oslo" } }),
    ];
    model.membersListed(members, 2_000);
    model.happened(
      { kind: "member-update", atMs: 3_000, names: ["m0", "m1", "m2"], members },
      false,
    );

    expect(model.timeline.entries.map(entryText)).toEqual([
      { subject: "m0", verb: "reports web is critical" },
      { subject: "m1", verb: "reports web is draining" },
      { subject: "m2", verb: "reports a change of the tag dc" },
    ]);
  });
});
