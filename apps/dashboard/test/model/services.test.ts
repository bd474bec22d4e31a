import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { entryText } from "../../src/model/entry-text.ts";
import { memberFilter } from "../../src/model/member-filter.ts";
import { troublesOf } from "../../src/model/services.ts";
import { caveatsOf, serviceSummaryOf } from "../../src/model/summary.ts";
import type { SourceMember } from "../../src/source/cluster-source.ts";
import { record, servicesJson } from "../support/member-records.ts";

const passing = { tags: { "service.web": "80:passing" } };
const critical = { tags: { "service.web": "80:critical" } };
const drained = { tags: { ...passing.tags, "serf.drain": "new disk" } };
const standby = { tags: { ...critical.tags, "serf.withheld": "web:standby" } };
const held = { tags: { ...critical.tags, "serf.withheld": "web:held" } };
const database = { tags: { role: "db" } };

function modelOf(...members: readonly Partial<SourceMember>[]): ClusterModel {
  const model = new ClusterModel();
  const listed = members.map((more, index) => record(`m${index}`, more));
  model.membersListed(listed, 1_000);
  model.servicesListed(servicesJson(listed));
  return model;
}

describe("the services of the page", () => {
  it.each<[string | undefined, Partial<SourceMember>[]]>([
    [undefined, [{}]],
    ["web is up.", [passing, drained, { ...passing, status: "left" }]],
    ["Both services are up.", [passing, database]],
    ["web runs on 1 of 2 instances.", [passing, critical, database]],
    ["web runs on 1 of 2 instances.", [passing, { ...passing, status: "failed" }]],
    ["web is up.", [passing, standby, standby]],
    ["web runs on 1 of 3 instances.", [passing, standby, held]],
    ["web has no usable instance.", [standby, standby]],
    ["web has only a last resort.", [held, critical]],
    ["web has no usable instance.", [critical, drained, database]],
    ["db and web have no usable instance.", [critical, { ...database, status: "failed" }]],
  ])("are summed up as %j", (sentence, members) => {
    expect(serviceSummaryOf(modelOf(...members))?.sentence).toBe(sentence);
  });

  const failed = { ...passing, status: "failed" } as const;
  it.each<[Partial<SourceMember>[], string[]]>([
    [
      [drained, failed, critical, passing],
      ["m2 critical", "m1 failed", "m0 draining"],
    ],
    [
      [failed, failed, failed, failed, critical, critical, drained],
      ["m4 critical", "m5 critical", "m0 failed", "m6 draining", "3 more failed"],
    ],
  ])("name an instance in every state that does not pass (%#)", (members, lines) => {
    const cards = modelOf(...members).services.all.map(troublesOf);

    expect(
      cards.flatMap(({ named, unnamed }) => [
        ...named.map(({ name, state }) => `${name} ${state}`),
        ...unnamed.map(({ count, state }) => `${count} more ${state}`),
      ]),
    ).toEqual(lines);
  });

  it("begin with the one that has the smallest usable share, since the page may not show all", () => {
    const lostDatabase = { ...database, status: "failed" } as const;
    const cache = { tags: { role: "cache" } };
    const { services } = modelOf(cache, database, database, lostDatabase, passing, critical);

    expect(services.all.map(({ name }) => name)).toEqual(["web", "db", "cache"]);
  });

  it("can be searched for by their state", () => {
    const { memberList, services } = modelOf(passing, critical, drained);
    const found = memberList.filter(memberFilter("service:web:draining", services));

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

  it("say that this agent may be cut off, and which lists it keeps", () => {
    const tags = Object.fromEntries(
      ["web", "api", "db"].map((name) => [`service.${name}`, "80:passing"]),
    );
    const members = [record("m0", { tags, status: "failed" })];
    const model = modelOf(...members);

    model.servicesListed(servicesJson(members, { isServing: true }));

    expect(serviceSummaryOf(model)).toEqual({
      tone: "warning",
      sentence: "This agent may be cut off: it keeps the lists of api, db and web.",
    });
    expect(caveatsOf(model).join()).toContain("still get traffic");
  });

  it("keep the output of a check until its instance has another state", () => {
    const model = modelOf(critical, critical);
    const [web] = servicesJson([record("m0", critical), record("m1", critical)]);
    if (web === undefined) throw new Error("no service");
    model.detailsRead({
      ...web,
      instances: web.instances.map((each) => ({ ...each, output: "500" })),
    });

    model.servicesListed(servicesJson([record("m0", critical), record("m1", drained)]));

    expect(model.services.all[0]?.instances.map(({ output }) => output)).toEqual([
      "500",
      undefined,
    ]);
  });

  it("tell in the timeline of a standby, and of an instance that only a document lists", () => {
    const withLetters = (letters: string) => ({
      tags: { ...passing.tags, "serf.services": `abc:${letters}` },
    });
    const model = modelOf(passing, withLetters("pp"));
    const members = [record("m0", standby), record("m1", withLetters("ph"))];
    model.happened({ kind: "member-update", atMs: 3_000, names: ["m0", "m1"], members }, false);

    expect(model.timeline.entries.map((entry) => entryText(entry).verb)).toEqual([
      "reports web is standby",
      "reports an instance is held",
    ]);
  });

  it("can be searched for, whichever tag announces them", () => {
    const { memberList, services } = modelOf(
      passing,
      database,
      { tags: { role: "web" } },
      { tags: { role: "web2" } },
    );

    expect(
      memberList.filter(memberFilter("service:web", services)).map(({ name }) => name),
    ).toEqual(["m0", "m2"]);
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
