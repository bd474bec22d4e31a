import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Command } from "../src/command.ts";
import { runCli } from "../src/main.ts";
import { FakeAgent } from "./support/fake-agent.ts";

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
});
afterEach(() => agent.close());

/** Runs a command line with and without a terminal, and returns the error that stops both. */
async function refusalOf(line: string): Promise<string> {
  const words = line.split(" ");
  const { exitCode, stdout, stderr } = await agent.serf(words);
  const onTerminal = await agent.serf(words, { isInteractive: true, isErrInteractive: true });

  expect([exitCode, agent.asked]).toEqual([1, []]);
  expect(onTerminal).toEqual({ exitCode, stdout, stderr });
  expect(stdout + stderr).not.toContain("secret");
  return stderr || stdout;
}

describe("a flag that takes another flag as its value", () => {
  it.each([
    ["members -name -rpc-auth=secret", "-name"],
    ["members -name -rpc-auth secret", "-name"],
    ["tags -set --rpc-auth=secret", "-set"],
    ["services web -format -rpc-auth=secret", "-format"],
    ["heartbeat job -output -rpc-auth=secret", "-output"],
    ["drain -reason -rpc-auth=secret", "-reason"],
    ["query -timeout -rpc-auth=secret load", "-timeout"],
  ])("is rejected: %s", async (line, flag) => {
    expect(await refusalOf(line)).toMatch(
      new RegExp(`^Error: ${flag} takes the following -rpc-auth as its value.*${flag}=VALUE`),
    );
  });

  it.each(["members -name=-detailed", "members -name -5"])("is deliberate in %s", async (line) => {
    expect(await agent.serf(line.split(" "))).toMatchObject({ exitCode: 0, stderr: "" });
  });
});

describe("a query filter that follows the query name", () => {
  it.each([
    ["query restart -node=web-1", "-node"],
    ["query restart --tag=role=web", "-tag"],
    ["query restart -node web-1", "-node"],
    ["query -tag=role=web restart -node=web-1", "-node"],
  ])("is rejected: %s", async (line, flag) => {
    expect(await refusalOf(line)).toMatch(
      new RegExp(`^Error: ${flag} is not read as a flag.*put -- before the name.\n$`),
    );
  });

  it("is the payload after a double dash", async () => {
    const words = ["query", "--", "restart", "-node=web-1"];
    const { exitCode, stderr } = await agent.serf(words, { isErrInteractive: true });

    expect([exitCode, stderr, agent.asked.length > 0]).toEqual([0, "", true]);
  });
});

describe("a repeated target", () => {
  it.each([
    ["drain", "service"],
    ["drain", "id"],
    ["keys", "install"],
    ["keys", "use"],
    ["keys", "remove"],
    ["heartbeat job", "check"],
    ["register -service=web:80", "id"],
    ["event", "payload-file"],
    ["members", "name"],
    ["members", "status"],
    ["members", "role"],
    ["render", "check"],
    ["render", "heartbeat"],
  ])("is rejected: %s -%s", async (command, flag) => {
    expect(await refusalOf(`${command} -${flag}=secret-1 -${flag} secret-2`)).toContain(
      `-${flag} takes one value: run the command once for each`,
    );
  });

  it.each([
    "query -tag=role=web -tag=role=db load",
    "members -tag=role=web -tag=role=db",
    "members -tag=role=web -role=db",
  ])("is rejected: %s", async (line) => {
    expect(await refusalOf(line)).toContain("write -tag 'role=(A|B)'");
  });

  it.each([
    "members -name=web -name=web -tag=a=1 -tag=a=1 -format=json -format=text",
    "tags -set=a=1 -set=a=2",
    "info -rpc-addr=127.0.0.1:1",
  ])("is no mistake if it is equal, or overrides a setting: %s", async (line) => {
    const { exitCode } = await agent.serf([...line.split(" "), `-rpc-addr=${agent.address}`]);

    expect(exitCode).toBe(0);
  });
});

describe("an argument to a command that takes only flags", () => {
  it.each([
    ["tags -set a=1 secret=2", "Repeat -set"],
    ["keys -rotate secret", "use -install, -use and -remove"],
    ["keys -remove a secret", "once for each key"],
    ["render -template=a:b:systemctl secret", "quote its command"],
    ["check -config-file a.json secret.json", "Repeat -service, -config-file or -config-dir"],
    ...[
      "reload",
      "info",
      "monitor",
      "reachability",
      "doctor",
      "config",
      "ui",
      "dns",
      "top",
      "versions",
    ].map((name) => [`${name} secret`, `serf ${name} -help`]),
  ])("is rejected: %s", async (line, remedy) => {
    expect(await refusalOf(line)).toContain(remedy);
  });

  it.each(["[options] FILE", "[options] <file>", "[options] ..."])(
    "is not assumed of an application's command with the usage %s",
    async (usageWords) => {
      const run: Command["run"] = ({ positional }) => Promise.resolve(Number(positional[0]));
      const command = { name: "own", usageWords, description: "", flags: [], run };
      const moreCommands = [{ name: "own", load: () => Promise.resolve(command) }];

      expect(await runCli(["own", "7"], agent.terminal(), { moreCommands })).toBe(7);
    },
  );

  it("is not quoted by members, which only warns", async () => {
    const words = ["members", "-rpc-auth=", "secret"];
    const { stderr } = await agent.serf(words, { isInteractive: true });

    expect(stderr).toContain("members takes only flags");
    expect(stderr).not.toContain("secret");
  });

  it("is rejected although an empty one precedes it", async () => {
    const { exitCode, stdout, stderr } = await agent.serf(["tags", "-set", "a=1", "", "b=2"]);

    expect([exitCode, agent.asked]).toEqual([1, []]);
    expect(stdout + stderr).toContain("tags takes only flags");
  });

  it("may be empty, except where it would widen a drain", async () => {
    expect((await agent.serf(["tags", "-set", "a=1", ""])).exitCode).toBe(0);
    expect((await agent.serf(["drain", ""])).stdout).toContain("takes no arguments");
  });
});

describe("a boolean value after a space", () => {
  it.each([
    ["event -coalesce false deploy", "-coalesce"],
    ["event --coalesce True", "-coalesce"],
    ["event -coalesce no deploy", "-coalesce"],
    ["query -no-ack 0 load", "-no-ack"],
    ["join -replay false 127.0.0.1", "-replay"],
    ["force-leave -prune false", "-prune"],
    ["members -detailed false", "-detailed"],
  ])("is rejected: %s", async (line, flag) => {
    expect(await refusalOf(line)).toContain(`Write ${flag}=true or ${flag}=false.`);
  });

  it.each([
    "event false deploy",
    "event -coalesce=true false deploy",
    "event -coalesce -- false deploy",
    "event -coalesce deploy false",
    "force-leave -prune 1",
  ])("is a name or payload in %s", async (line) => {
    expect((await agent.serf(line.split(" "))).exitCode).toBe(0);
  });
});

describe("a flag that follows an argument", () => {
  const error =
    "Error: -rpc-auth is not read as a flag, because it follows an argument. Put flags first.";

  it.each([
    "force-leave web-1",
    "join 127.0.0.1",
    "leave web-1",
    "rtt web-1",
    "members alive",
    "tags role=web",
    "drain web",
    "event deploy v1",
    "query load 5m",
  ])("is rejected if it takes text: %s", async (line) => {
    expect(await refusalOf(`${line} -rpc-auth=secret`)).toContain(error);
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
  ])("is still rejected if the double dash comes later or is a value: %s", async (line) => {
    expect(await refusalOf(line)).toBe(`${error}\n`);
  });

  it("is only a warning if it is a switch, and join does not blame the seeds", async () => {
    const addresses = ["127.0.0.1:7947", "-replay"];
    agent.joinedCount = 1;

    expect(await agent.serf(["join", ...addresses])).toEqual({
      exitCode: 0,
      stdout: "Successfully joined cluster by contacting 1 nodes.\n",
      stderr:
        "Warning: -replay is not read as a flag, because it follows an argument. Put flags first.\n",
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
