import { until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { runCli } from "../src/main.ts";
import { FakeAgent, member } from "./support/fake-agent.ts";

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.memberList = [member("own"), member("lb\u001b[2J", { status: "failed" })];
  agent.statsGroups = { serf: { members: "2", failed: "1", encrypted: "true" } };
});
afterEach(() => agent.close());

describe("a command in a cluster with a failed member", () => {
  it.each([
    [["event", "deploy"]],
    [["tags", "-set=role=web"]],
    [["drain", "-wait=0s"]],
    [["drain", "-off"]],
    [["keys", "-list"]],
    [["leave"]],
  ])("warns about the member and still succeeds: %j", async (words) => {
    const { exitCode, stdout, stderr } = await agent.serf(words);

    expect(exitCode).toBe(0);
    expect(stderr).toMatch(/^Warning: the agent cannot reach lb.*2J \(failed\)/m);
    expect(stdout + stderr).not.toContain("\u001b");
  });

  it("fails with -strict, and does not wait", async () => {
    const { exitCode, stdout } = await agent.serf(["drain", "-strict", "-wait=1h"]);

    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("The drain stays active")]);
  });

  it("changes no key with -strict", async () => {
    const { exitCode } = await agent.serf(["keys", "-strict", "-use=BsR2BNqtUt1BRwYVNnc6fw=="]);

    expect(exitCode).toBe(1);
    expect(agent.asked.filter(([method]) => method === "keys")).toEqual([]);
  });

  it("truncates a long list of failed members", async () => {
    agent.memberList = Array.from({ length: 25 }, (_, n) => member(`m${n}`, { status: "failed" }));

    expect((await agent.serf(["event", "deploy"])).stderr).toContain("(failed) and 5 more, so");
  });

  it("does not repeat the warning after a drain's wait", async () => {
    const { stderr } = await agent.serf(["drain", "-wait=1ms"]);

    expect(stderr.match(/cannot reach/g)).toHaveLength(1);
  });
});

describe("serf drain", () => {
  it("still succeeds if its agent stops during the wait", async () => {
    const terminal = agent.terminal();
    const draining = runCli(["drain", "-wait=1s"], terminal);
    await until("it waits", () => terminal.stdout.includes("Waiting"));

    await agent.close();

    expect(await draining).toBe(0);
    expect(terminal.stderr).toContain("cannot check which members the agent can reach");
  });
});

describe("serf join", () => {
  it("warns if only some addresses responded", async () => {
    agent.joinedCount = 1;

    expect(await agent.serf(["join", "10.0.0.1", "[fd00::2]:7946"])).toMatchObject({
      exitCode: 0,
      stderr: "Warning: only 1 of the 2 addresses responded.\n",
    });
  });
});
