import { Catalogue, serviceJson } from "@x/services";
import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { memberFilter } from "../../src/model/member-filter.ts";
import {
  dependsOn,
  detailsKey,
  isEmptiedBy,
  problemsOf,
  ServiceList,
} from "../../src/model/services.ts";
import { caveatsOf, factsOf, serviceFactsOf, titleOf } from "../../src/model/cluster-summary.ts";
import { record, servicesJson, type TestMember } from "../support/member-records.ts";

const passing = { tags: { "service.web": "80:passing" } };
const critical = { tags: { "service.web": "80:critical" } };
const drained = { tags: { ...passing.tags, "serf.drain": "new disk" } };
const restarting = { tags: { ...passing.tags, "serf.drain.web": "systemd" } };
const standby = { tags: { ...critical.tags, "serf.withheld": "web:standby" } };
const held = { tags: { ...critical.tags, "serf.withheld": "web:held" } };
const database = { tags: { role: "db" } };

type Fields = Parameters<typeof record>[1];

function modelOf(...members: readonly Fields[]): ClusterModel {
  const model = new ClusterModel();
  const listed = members.map((more, index) => record(`m${index}`, more));
  model.membersListed(listed, 1_000);
  model.servicesListed(servicesJson(listed));
  return model;
}

describe("services in the dashboard", () => {
  it.each<[string | undefined, Fields[]]>([
    [undefined, [{}]],
    [
      "Service web is up: 1 of 2 instances usable.",
      [passing, drained, { ...passing, status: "left" }],
    ],
    ["Both services are up.", [passing, database]],
    ["web is degraded: 1 of 2 instances usable.", [passing, critical, database]],
    ["web is degraded: 1 of 2 instances usable.", [passing, { ...passing, status: "failed" }]],
    ["Service web is up: 1 of 3 instances usable.", [passing, standby, standby]],
    ["web is degraded: 1 of 3 instances usable.", [passing, standby, held]],
    ["web has no usable instance.", [standby, standby]],
    ["web has no usable instance, so requests go to restarting instances.", [restarting, critical]],
    ["web has no usable instance, so requests go to flapping instances.", [held, critical]],
    ["web has no usable instance.", [critical, drained, database]],
    ["db and web have no usable instance.", [critical, { ...database, status: "failed" }]],
  ])("are summarised as %j", (sentence, members) => {
    expect(serviceFactsOf(modelOf(...members))[0]?.sentence).toBe(sentence);
  });

  const failed = { ...passing, status: "failed" } as const;
  it.each<[Fields[], string[]]>([
    [
      [drained, failed, critical, passing],
      ["m2 critical", "m1 failed", "m0 draining"],
    ],
    [
      [failed, failed, failed, failed, critical, critical, drained],
      ["m4 critical", "m5 critical", "m0 failed", "m6 draining", "3 more failed"],
    ],
  ])("list at least one instance for each non-passing state (%#)", (members, lines) => {
    const cards = modelOf(...members).services.all.map(problemsOf);

    expect(
      cards.flatMap(({ named, unnamed }) => [
        ...named.map(({ name, state }) => `${name} ${state}`),
        ...unnamed.map(({ count, state }) => `${count} more ${state}`),
      ]),
    ).toEqual(lines);
  });

  it("are sorted by their fraction of usable instances, lowest first", () => {
    const lostDatabase = { ...database, status: "failed" } as const;
    const cache = { tags: { role: "cache" } };
    const { services } = modelOf(cache, database, database, lostDatabase, passing, critical);

    expect(services.all.map(({ name }) => name)).toEqual(["web", "db", "cache"]);
  });

  it("can be searched by state", () => {
    const { memberList, services } = modelOf(passing, critical, drained);
    const found = memberFilter("service:web:draining")(memberList, services);

    expect(found.map(({ name }) => name)).toEqual(["m2"]);
  });

  it("are not reported as up while a member is missing", () => {
    const model = modelOf(passing, passing);
    model.membersListed([record("m0"), record("db-1", { condition: "missing" })], 2_000);

    expect(serviceFactsOf(model)).toEqual([]);
    expect(caveatsOf(model).join()).toContain("It counts as failed");
  });

  it("show a restarting instance as getting traffic only while it is the last resort", () => {
    const shown = (other: Fields) => modelOf(restarting, other).services.instancesOn("m0");

    expect(shown(critical)).toMatchObject([{ state: "draining", serving: true }]);
    expect(shown(passing)).toMatchObject([{ state: "draining", serving: false }]);
  });

  it("retain a check's output until the instance changes state", () => {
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

  const stopped = { tags: { ...restarting.tags, ...critical.tags } };
  it.each<[string, Fields[], Fields[]]>([
    ["a held instance fails again", [held], [critical]],
    ["a critical instance is held", [critical], [held]],
    ["a standby fails", [standby], [critical]],
    ["a drained application is back", [stopped], [restarting]],
    ["it is back but gets no traffic", [stopped, passing], [restarting, passing]],
  ])("drop a check's output, and ask for it again, when %s", (_, before, after) => {
    const model = modelOf(...before);
    const keyOf = () => model.services.instancesOn("m0").map(detailsKey).join();
    const servicesOf = (all: Fields[]) =>
      servicesJson(all.map((more, at) => record(`m${at}`, more)));
    for (const web of servicesOf(before))
      model.detailsRead({
        ...web,
        instances: web.instances.map((each) => ({ ...each, output: "old" })),
      });
    const key = keyOf();
    expect(model.services.instancesOn("m0")[0]?.output).toBe("old");

    model.servicesListed(servicesOf(after));

    expect(model.services.instancesOn("m0")[0]?.output).toBeUndefined();
    expect(keyOf()).not.toBe(key);
  });

  it("match a search whether a service tag or a role tag announces them", () => {
    const { memberList, services } = modelOf(
      passing,
      database,
      { tags: { role: "web" } },
      { tags: { role: "web2" } },
    );

    expect(memberFilter("service:web")(memberList, services).map(({ name }) => name)).toEqual([
      "m0",
      "m2",
    ]);
  });
});

describe("the status summary", () => {
  const failedWith = (name: string) =>
    ({ tags: { [`service.${name}`]: "80:passing" }, status: "failed" }) as const;

  it("lists outages first, with one sentence per problem", () => {
    const model = modelOf(passing, failedWith("web"), failedWith("api"), {
      tags: { "service.db": "1:critical" },
    });
    model.servicesListed(
      servicesJson(
        model.memberList.map(({ name, tags, condition }) => ({ name, tags, status: condition })),
        { isServing: true },
      ),
    );

    expect(factsOf(model).map(({ sentence }) => sentence)).toEqual([
      "db has no usable instance.",
      "api has no usable instance, so requests go to failed members.",
      "2 of 4 members have failed:",
      "web is degraded: 1 of 2 instances usable.",
    ]);
  });

  it.each<[string[], Fields[]]>([
    [
      ["Service web is up: 2 of 2 instances usable.", "Both members are alive."],
      [passing, passing],
    ],
    [["web is degraded: 1 of 2 instances usable."], [passing, critical]],
    [["1 of 3 members has failed:"], [passing, passing, { status: "failed" }]],
  ])("includes healthy statuses only if there are no problems: %j", (sentences, members) => {
    expect(factsOf(modelOf(...members)).map(({ sentence }) => sentence)).toEqual(sentences);
  });

  describe("when a restarted agent has not reached any peer", () => {
    function alone(own: Fields, remembered: readonly TestMember[]): ClusterModel {
      const model = modelOf(own);
      const missing = record("billing-1", { condition: "missing" });
      const isListUnknown = remembered.length === 0;
      model.membersListed([record("m0", own), missing], 2_000);
      model.statusRead({ ...model.status, doubt: "it has met nobody", isListUnknown });
      model.servicesListed(servicesJson([record("m0", own), ...remembered]));
      return model;
    }

    it("starts with a remembered service that has no usable instance", () => {
      const model = alone(passing, [record("billing-1", failedWith("billing"))]);

      expect(factsOf(model).map(({ sentence }) => sentence)).toEqual([
        "billing has no usable instance.",
        "1 of 2 members is missing:",
      ]);
      expect(titleOf(model)).toBe("billing is down – Serf");
    });

    it("reports no outage if only local instances are known", () => {
      const model = alone(critical, []);

      expect(factsOf(model).map(({ sentence }) => sentence)).toEqual([
        "1 of 2 members is missing:",
      ]);
      expect(titleOf(model)).toBe("No cluster found – Serf");
    });
  });

  it.each([
    [1, 7, false],
    [3, 5, false],
    [4, 4, true],
    [7, 1, true],
  ])("with %i failed and %i alive members warns of a partition: %s", (failed, alive, warns) => {
    const model = modelOf(
      ...Array.from({ length: failed }, () => failedWith("billing")),
      ...Array.from({ length: alive }, () => passing),
    );

    expect(caveatsOf(model).join().includes("may be partitioned")).toBe(warns);
  });
});

describe("the warning that a drain leaves no usable instance", () => {
  it.each<[string, Fields, boolean]>([
    ["passing", passing, false],
    ["suspected", { ...passing, isSuspect: true }, false],
    ["critical", critical, true],
    ["restarting", restarting, true],
    ["failed", { ...passing, status: "failed" }, true],
  ])("is the same before and after the drain if the other one is %s", (_, other, expected) => {
    const webWith = (own: Fields) => {
      const catalogue = new Catalogue();
      const members = [record("own", own), record("other", other), record("balancer")].map(
        (member) => ({ ...member, address: "10.0.0.1" }),
      );
      catalogue.update({ self: "own", members, suspects: other?.isSuspect ? ["other"] : [] }, 0);
      const listed = catalogue.services().map((service) => serviceJson(service));
      return new ServiceList(listed, new Map()).all;
    };

    expect(webWith(passing).map((web) => dependsOn(web, "own"))).toEqual([expected]);
    expect(webWith(drained).map((web) => isEmptiedBy(web, "own"))).toEqual([expected]);
  });
});
