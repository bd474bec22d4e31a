import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { conditionSearch, memberFilter } from "../../src/model/member-filter.ts";
import { CONDITIONS } from "../../src/model/member-view.ts";
import { record, servicesJson } from "../support/member-records.ts";

const model = new ClusterModel();
model.membersListed(
  [
    record("web-1", { tags: { role: "web", dc: "Paris" }, address: "10.0.0.1:7946" }),
    record("web-2", { tags: { role: "web", dc: "Oslo" }, status: "failed" }),
    record("db-1", { tags: { role: "db" }, address: "[fe80::7]:7946" }),
  ],
  0,
);

describe("memberFilter", () => {
  it.each([
    ["", ["db-1", "web-1", "web-2"]],
    ["role:web", ["web-1", "web-2"]],
    ["role=web failed", ["web-2"]],
    ["paris", ["web-1"]],
    ["DC:os", ["web-2"]],
    ["10.0.0.1:7946 web-1", ["web-1"]],
    ["fe80::7", ["db-1"]],
    ["constructor", []],
  ])("%j finds %j", (text, names) => {
    expect(memberFilter(text)(model.memberList, model.services).map(({ name }) => name)).toEqual(
      names,
    );
  });

  const web = { "service.web": "8080:passing" };
  const members = [
    record("a", { tags: { ...web, version: "1.2", "aws:zone": "eu-1", backup: "failed" } }),
    record("b", { tags: { ...web, version: "1.20", "serf.drain": "new disk" } }),
    record("c", {
      tags: { ...web, owner: "Jane Doe", labels: "env=prod,team=ops" },
      status: "failed",
    }),
    record("d", { tags: { "service.web-admin": "81:critical" }, isSuspect: true }),
    record("e", { tags: { role: "db:primary" } }),
  ];
  const documents: Readonly<Record<string, object>> = {
    a: { id: "blue", service_tags: ["api=v1"], meta: { build: "2.3.9" } },
    b: { service_tags: ["canary", "api=v10"], meta: { build: "2.3.91" } },
    d: { service_tags: ["service:web-ui"], meta: { service: "web-console" } },
  };
  const withServices = new ClusterModel();
  withServices.membersListed(members, 0);
  withServices.servicesListed(
    servicesJson(members).map((service) => ({
      ...service,
      instances: service.instances.map((each) => ({ ...each, ...documents[each.name] })),
    })),
  );

  it.each([
    ["passing", "ae"],
    ["draining", "b"],
    ["crit", "d"],
    ["failed", "c"],
    ["backup=failed", "a"],
    ["suspect", "d"],
    ["not responding", "d"],
    ["web", "abcd"],
    ["service:web", "abc"],
    ["service=web:draining", "b"],
    ["service:web:critical", ""],
    ["service:db", ""],
    ["service:db:primary", "e"],
    ["service:db:primary:passing", "e"],
    ["service:web-ui", "d"],
    ["service=web-console", "d"],
    ["env=prod", "c"],
    ["team=ops", "c"],
    ["env=pro", ""],
    ["service.web-admin:critical", "d"],
    ["version", "ab"],
    ["version:", "ab"],
    ["version:1.2", "ab"],
    ["version=1.2", "a"],
    ["build:2.3.9", "ab"],
    ["build=2.3.9", "a"],
    ["api:v1", "ab"],
    ["api=v1", "a"],
    ["aws:zone=eu-1", "a"],
    ["aws:zone=eu", ""],
    ["owner=Jane Doe", "c"],
    ["tag:version=1.2", "ab"],
    ["tag=version=1.2", "a"],
    ["tag:aws:zone=eu-1", "a"],
    ["tag:role=db", "e"],
    ["tag=canary", "b"],
    ["tag:passing", ""],
    ["canary", "b"],
    ["blue 8080", "a"],
    ["disk", "b"],
  ])("%j finds exactly %j among members with services", (text, names) => {
    const found = memberFilter(text)(withServices.memberList, withServices.services);
    expect(found.map(({ name }) => name).join("")).toBe(names);
  });

  it("lists as many members for a condition as the model counts", () => {
    const mixed = new ClusterModel();
    const tags = { "service.left": "80:passing", is: "failed" };
    const listed = [record("up", { tags }), record("down", { tags, status: "failed" })];
    const lost = record("lost", { tags, status: "failed", condition: "missing" });
    mixed.membersListed([...listed, record("gone", { status: "left" }), lost], 0);
    // The agent lists the instances of a missing member as failed.
    mixed.servicesListed(servicesJson([...listed, lost]));
    const count = (text: string) => memberFilter(text)(mixed.memberList, mixed.services).length;

    expect(
      Object.fromEntries(CONDITIONS.map((each) => [each, count(conditionSearch(each))])),
    ).toEqual(mixed.counts);
  });

  it("finds a member that gains an instance while nothing else changes", () => {
    const find = memberFilter("service:web");
    const growing = new ClusterModel();
    growing.membersListed([record("a")], 0);
    expect(find(growing.memberList, growing.services)).toHaveLength(0);

    growing.servicesListed(servicesJson([record("a", { tags: web })]));

    expect(find(growing.memberList, growing.services)).toHaveLength(1);
  });

  it("follows changes to a member and to its instances", () => {
    const changing = new ClusterModel();
    const find = memberFilter("passing dc=oslo");
    const countAfter = (dc: string, state: string): number => {
      changing.membersListed([record("a", { tags: { dc } })], 0);
      changing.servicesListed(
        servicesJson([record("a", { tags: { "service.web": `80:${state}` } })]),
      );
      return find(changing.memberList, changing.services).length;
    };

    expect(countAfter("oslo", "passing")).toBe(1);
    expect(countAfter("oslo", "critical")).toBe(0);
    expect(countAfter("oslo", "passing")).toBe(1);
    expect(countAfter("paris", "passing")).toBe(0);
  });
});

describe("a search among members with several instances", () => {
  const hosts = new ClusterModel();
  const members = [
    record("a", {
      tags: { "service.web": "80:passing", "service.exporter": "91:passing", dc: "oslo" },
    }),
    record("b", {
      tags: { "service.web": "80:passing", "service.exporter": "91:critical", service: "web" },
    }),
    record("critical", { tags: { "service.web": "80:warning" } }),
  ];
  const documents: Readonly<Record<string, object>> = {
    "a web": { meta: { version: "1.2" }, service_tags: ["stable"] },
    "b web": { meta: { version: "1.20" }, service_tags: ["unstable"] },
    "b exporter": { meta: { version: "1.2" } },
  };
  hosts.membersListed(members, 0);
  hosts.servicesListed(
    servicesJson(members).map((service) => ({
      ...service,
      instances: service.instances.map((each) => ({
        ...each,
        ...documents[`${each.name} ${service.name}`],
      })),
    })),
  );

  it.each([
    ["service:web version=1.2", ["a web"]],
    ["version=1.2", ["a web", "b exporter"]],
    ["version=1.20 is:critical", []],
    ["web is:critical", []],
    ["is:critical", ["b exporter"]],
    ["is:warning", ["critical web"]],
    ["tag=stable", ["a web"]],
    ["tag:stable", ["a web", "b web"]],
    ["service:web dc=oslo", ["a web"]],
    ["service:web service:exporter:critical", ["b exporter", "b web"]],
  ])("%j describes %j", (text, instances) => {
    const filter = memberFilter(text);
    const found = filter(hosts.memberList, hosts.services).flatMap((member) => {
      const described = filter.instancesOf(member, hosts.services.instancesOn(member.name));
      expect(described).not.toEqual([]);
      return described.map(({ name, service }) => `${name} ${service}`);
    });

    expect(found.toSorted()).toEqual(instances);
  });
});
