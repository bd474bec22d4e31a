/** The service commands with HashiCorp Serf's agent, which knows only tags. */
import { beforeEach, describe, expect, it } from "vitest";
import { FakeAgent, member, response } from "../support/fake-agent.ts";

const web = (state: string) => ({ "service.web": `80:${state}` });

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.statsGroups = { tags: web("passing") };
  agent.memberList = [
    member("a", { tags: { ...web("passing"), role: "db" } }),
    member("b\nc", { tags: web("critical") }),
    member("d", { tags: web("critical") }),
    member("e", { tags: web("critical"), status: "failed" }),
  ];
  agent.answers = [response("b\nc", "critical: one\ntwo\u001b[2J"), response("d", "a handler")];
  return () => agent.close();
});

const tagChanges = () => agent.asked.filter(([method]) => method === "updateTags");

describe("serf services", () => {
  it("counts usable and total instances without sending a query", async () => {
    expect((await agent.serf(["services"])).stdout).toBe("db   1/1\nweb  1/4\n");
    expect(agent.asked).toEqual([]);
  });

  it("keeps each instance on one line, even if a name or response has line breaks", async () => {
    expect((await agent.serf(["services", "WEB"])).stdout.split("\n")).toEqual([
      "a    127.0.0.1:80  passing",
      "b c  127.0.0.1:80  critical  one two\\x1b[2J",
      "d    127.0.0.1:80  critical  (no details from its member)",
      "e    127.0.0.1:80  failed",
      "",
    ]);
  });

  it("-strict fails for unusable instances, and keeps the listing intact", async () => {
    const words = ["services", "web", "-strict", "-format=json"];

    const { exitCode, stdout, stderr } = await agent.serf(words);

    expect([exitCode, JSON.parse(stdout)]).toMatchObject([1, { usable: 1 }]);
    expect(stderr).toBe(
      'Error: "web" has unusable instances: b\\nc (critical), d (critical), e (failed). ' +
        "If a failed member is permanently gone, run 'serf force-leave -prune NAME'.\n",
    );
  });

  it("-strict ignores standbys and departed members, but needs an active instance", async () => {
    const strict = async (...name: string[]) =>
      (await agent.serf(["services", ...name, "-strict"])).exitCode;
    const ignored = [
      member("gone", { tags: web("critical"), status: "left" }),
      member("spare", { tags: { ...web("critical"), "serf.withheld": "web:standby" } }),
    ];

    agent.memberList = [member("a", { tags: web("passing") }), ...ignored];
    expect(await strict("web")).toBe(0);
    agent.memberList = [member("a", { tags: web("critical") }), ...ignored];
    expect(await agent.serf(["services", "web", "-strict"])).toMatchObject({
      exitCode: 1,
      stderr: 'Error: "web" has unusable instances: a (critical).\n',
    });
    agent.memberList = ignored;
    expect([await strict("web"), await strict("unknown"), await strict()]).toEqual([1, 1, 1]);
  });
});

it("serf drain sets and deletes a tag", async () => {
  await agent.serf(["drain", "-wait=0s"]);
  agent.statsGroups = { tags: { "serf.drain": "maintenance" } };
  await agent.serf(["drain", "-off"]);

  expect(tagChanges()).toEqual([
    ["updateTags", { set: { "serf.drain": "maintenance" }, deleted: [] }],
    ["updateTags", { set: {}, deleted: ["serf.drain"] }],
  ]);
});

it("serf drain warns if a restart would lose the tag", async () => {
  agent.statsGroups = { agent: { drain_survives_restart: "false" } };

  const { stderr } = await agent.serf(["drain", "-wait=0s"]);

  expect(stderr).toContain("will be lost if the agent restarts");
});

it.each([
  ["drain -off -wait-healthy=1h", "is not supported by this agent"],
  ["drain -for=2h", "is not supported by this agent"],
  ["drain -keep-other", "-keep-other is not supported by this agent"],
  ["drain -service=wep", 'this member has no service "wep". Did you mean "web"?'],
  ["register -service=web:80", "is not supported by this agent"],
])("serf %s fails without changing any tags", async (line, text) => {
  const { exitCode, stdout } = await agent.serf(line.split(" "));

  expect([exitCode, stdout]).toEqual([1, expect.stringContaining(text)]);
  expect(tagChanges()).toEqual([]);
});
