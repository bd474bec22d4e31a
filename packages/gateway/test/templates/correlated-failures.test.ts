import { DIRECT_MEMBER_LIMIT } from "@x/serf/node/internal";
import { expect, it } from "vitest";
import type { ClusterMember } from "../../src/agent/cluster-agent.ts";
import { queryTargets } from "../../src/agent/member-filter.ts";
import {
  expectsMoreFailures,
  PINGED_MEMBER_LIMIT,
} from "../../src/templates/correlated-failures.ts";
import { enter, member } from "../support/members.ts";
import { ScriptedAgent } from "../support/scripted-agent.ts";

const FAILED = { status: "failed" };
const fleet = Array.from({ length: 200 }, (_, index) =>
  member(`ip-10-0-1-${index}.eu-west-1.compute.internal`, {
    role: "worker",
    rack: `r${index % 50}`,
  }),
);

async function check(
  members: readonly ClusterMember[],
  silent: readonly string[],
  suspects: readonly string[] = [],
  agent = new ScriptedAgent(),
) {
  agent.known.update({ self: "own", members, suspects }, 0);
  const batches: (readonly string[])[] = [];
  agent.query = async (query) => {
    const asked = queryTargets(members, query);
    batches.push(asked);
    return {
      asked,
      droppedCount: 0,
      async *[Symbol.asyncIterator]() {
        for (const from of asked) if (!silent.includes(from)) yield { kind: "ack", from };
      },
      close() {},
    };
  };
  const failed = members.filter(({ status }) => status === "failed");
  return { waits: await expectsMoreFailures(agent, agent.known, failed), batches };
}

it.each([{ "service.db": "5432:passing" }, { tier: "db" }])(
  "waits if the last peer with %j is unresponsive",
  async (tags) => {
    const members = [
      ...fleet,
      member("own", tags),
      member("db-1", tags, FAILED),
      member("db-2", tags),
    ];

    expect((await check(members, ["db-2"])).waits).toBe(true);
    expect((await check(members, [])).waits).toBe(false);
  },
);

it.each([
  [{ "service.db": "5432:passing" }, { "service.db": "5432:critical" }, {}],
  [{ tier: "db" }, { tier: "db", "serf.drain": "" }, { tier: "db" }],
])("waits for the last peer with %j, although peers with %j respond", async (tags, idle, lost) => {
  const members = [
    ...fleet.map(({ name }) => member(name, idle)),
    member("db-1", { "service.db": "5433:passing", ...lost }, FAILED),
    member("db-2", tags),
  ];

  expect((await check(members, ["db-2"])).waits).toBe(true);
});

it("waits if the last peer with a service tag is unresponsive", async () => {
  const agent = new ScriptedAgent();
  const web = { service: "web", port: 80, serviceTags: ["canary"] };
  for (const peer of fleet) enter(agent.known, peer, [{ ...web, serviceTags: [] }]);
  for (const id of ["web-1", "web-2"]) enter(agent.known, member(id), [{ ...web, id }]);
  const members = agent.known
    .members()
    .map((each) => (each.name === "web-1" ? { ...each, ...FAILED } : each));

  expect((await check(members, ["web-2"], [], agent)).waits).toBe(true);
});

it("waits in a partition, even if the failed member has nothing in common with the others", async () => {
  const silent = fleet.map(({ name }) => name);

  expect((await check([...fleet, member("gone", {}, FAILED)], silent)).waits).toBe(true);
});

it("waits for a suspect only if it is unresponsive", async () => {
  const members = [...fleet, member("gone", {}, FAILED), member("slow")];

  expect((await check(members, ["slow"], ["slow"])).waits).toBe(true);
  expect((await check(members, [], ["slow"])).waits).toBe(false);
});

it.each([0, 128])(
  "bounds the pings after a mass failure, with names padded to %i bytes",
  async (length) => {
    const members = fleet.map(({ name, tags }, index) =>
      member(name.padEnd(length, "x"), tags, index < 60 ? FAILED : {}),
    );

    const { batches } = await check(members, []);

    expect(batches.flat()).toHaveLength(PINGED_MEMBER_LIMIT);
    for (const names of batches) {
      expect(names.length).toBeLessThanOrEqual(DIRECT_MEMBER_LIMIT);
      expect(names.join("").length).toBeLessThan(800);
    }
  },
);
