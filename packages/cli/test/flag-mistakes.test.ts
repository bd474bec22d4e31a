import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { FakeAgent } from "./support/fake-agent.ts";

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
});
afterEach(() => agent.close());

describe("a flag that takes another flag as its value", () => {
  it.each([
    ["members -name -rpc-auth=secret", "-name"],
    ["members -name -rpc-auth secret", "-name"],
    ["tags -set --rpc-auth=secret", "-set"],
    ["services web -format -rpc-auth=secret", "-format"],
  ])("is named without the value: %s", async (line, flag) => {
    const { stderr } = await agent.serf(line.split(" "), { isInteractive: true });

    expect(stderr).toContain(`Warning: ${flag} takes the following -rpc-auth as its value`);
    expect(stderr).not.toContain("secret");
  });

  it("changes neither standard output nor the exit code", async () => {
    const deliberate = await agent.serf(["members", "-name=-detailed"]);

    const mistaken = await agent.serf(["members", "-name", "-detailed"]);

    expect(mistaken.stderr).toContain("-name takes the following -detailed");
    expect({ ...mistaken, stderr: "" }).toEqual(deliberate);
  });

  it("is also named if the value is then rejected", async () => {
    const { exitCode, stderr } = await agent.serf(["query", "-timeout", "-no-ack", "load"]);

    expect([exitCode, stderr]).toEqual([
      1,
      expect.stringContaining("-timeout takes the following -no-ack"),
    ]);
  });
});

describe("a query filter that follows the query name", () => {
  const run = (line: string, isErrInteractive = true) =>
    agent.serf(line.split(" "), { isErrInteractive });

  it.each([
    ["query restart -node=web-1", "-node"],
    ["query restart --tag=role=web", "-tag"],
    ["query restart -node web-1", "-node"],
    ["query -tag=role=web restart -node=web-1", "-node"],
  ])("is rejected on a terminal before anything is sent: %s", async (line, flag) => {
    const { exitCode, stderr } = await run(line);

    expect([exitCode, agent.asked]).toEqual([1, []]);
    expect(stderr).toMatch(new RegExp(`^Error: ${flag} follows the query name.*\n$`));
  });

  it.each([
    ["query restart -node=web-1", false],
    ["query -- restart -node=web-1", true],
  ])("is the payload of `%s` (terminal: %s)", async (line, isErrInteractive) => {
    const { exitCode, stderr } = await run(line, isErrInteractive);

    expect([exitCode, stderr, agent.asked.length > 0]).toEqual([0, "", true]);
  });
});

describe("a flag that follows an argument", () => {
  const warning =
    "Warning: -rpc-auth is not read as a flag, because it follows an argument. Put flags first.\n";

  it.each([
    "force-leave web-1",
    "rtt web-1",
    "members alive",
    "tags role=web",
    "drain web",
    "event deploy v1",
    "query load 5m",
  ])("is named without its value: %s", async (line) => {
    const { stderr } = await agent.serf([...line.split(" "), "-rpc-auth=secret"]);

    expect(stderr).toBe(warning);
  });

  it.each([
    "force-leave -- web-1 -rpc-auth=secret",
    "force-leave -prune -- web-1 -rpc-auth=secret",
    "force-leave web-1 -- -rpc-auth=secret",
    "members -name web -- alive -rpc-auth=secret",
    "event -- deploy -rpc-auth=secret",
  ])("is deliberate after a double dash: %s", async (line) => {
    const { stderr } = await agent.serf(line.split(" "), { isErrInteractive: true });

    expect(stderr).toBe("");
  });

  it.each([
    "force-leave web-1 -rpc-auth=secret -- -prune",
    "members -name -- alive -rpc-auth=secret",
  ])("is still named if the double dash comes later or is a value: %s", async (line) => {
    const { stderr } = await agent.serf(line.split(" "));

    expect(stderr).toBe(warning);
  });

  it("is still an address for join, which does not blame the seeds", async () => {
    const addresses = ["127.0.0.1:7947", "-rpc-auth", "secret"];
    agent.joinedCount = 1;

    expect(await agent.serf(["join", ...addresses])).toEqual({
      exitCode: 0,
      stdout: "Successfully joined cluster by contacting 1 nodes.\n",
      stderr: warning,
    });
    expect(agent.asked[0]?.slice(0, 2)).toEqual(["join", addresses]);
  });

  it("does not hide a seed that is down", async () => {
    agent.joinedCount = 1;

    const { stderr } = await agent.serf(["join", "127.0.0.1:7947", "-replay", "127.0.0.1:7948"]);

    expect(stderr).toContain("only 1 of the 2 addresses responded");
  });

  it.each([
    "services web",
    "register web.json",
    "deregister web",
    "heartbeat web",
    "force-leave --",
  ])("is no mistake after %s", async (line) => {
    const { stderr } = await agent.serf([...line.split(" "), `-rpc-addr=${agent.address}`]);

    expect(stderr).not.toContain("-rpc-addr");
  });
});
