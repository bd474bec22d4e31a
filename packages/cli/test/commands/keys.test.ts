import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { keysCommand } from "../../src/commands/keys.ts";
import { usage } from "../../src/usage.ts";
import { FakeAgent, member } from "../support/fake-agent.ts";

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
});
afterEach(() => agent.close());

const key = "BsR2BNqtUt1BRwYVNnc6fw==";

describe("serf keys (CLI specification §5.11)", () => {
  it.each([
    ["install", "Installing key on all members...", "Successfully installed key!"],
    ["use", "Changing primary key on all members...", "Successfully changed primary key!"],
    ["remove", "Removing key on all members...", "Successfully removed key!"],
  ])("-%s prints a progress message and a success message", async (action, first, last) => {
    const result = await agent.serf(["keys", `-${action}`, key]);

    expect(result).toEqual({ exitCode: 0, stdout: `==> ${first}\n==> ${last}\n`, stderr: "" });
    expect(agent.asked).toEqual([["keys", action, key]]);
  });

  it.each([
    ["use", /^Warning: members that have left .*: stopped\. .*\n$/],
    ["remove", /^Warning: members that have left .*: stopped\. .*\n$/],
    ["install", /^$/],
  ])("-strict -%s succeeds although a member has left, and prints %s", async (action, warning) => {
    agent.memberList = [member("running"), member("stopped", { status: "left" })];
    agent.keyOutcome = { primaryKeys: new Map([["AAAA", 2]]) };

    const { exitCode, stderr } = await agent.serf(["keys", "-strict", `-${action}`, key]);

    expect([exitCode, stderr]).toEqual([0, expect.stringMatching(warning)]);
  });

  it("rejects -rotate together with another action, before it asks the agent", async () => {
    const { exitCode, stdout } = await agent.serf(["keys", "-rotate", `-use=${key}`]);

    expect([exitCode, agent.asked]).toEqual([1, []]);
    expect(stdout).toContain("Only one of -rotate, -install");
  });

  it("rejects a key after -rotate, without printing it", async () => {
    const { exitCode, stdout, stderr } = await agent.serf(["keys", "-rotate", key]);

    expect([exitCode, agent.asked]).toEqual([1, []]);
    expect(stderr).toContain("-rotate generates its key");
    expect(stdout + stderr).not.toContain(key);
  });

  it("does not print the key of -rotate=KEY", async () => {
    const { exitCode, stdout, stderr } = await agent.serf(["keys", `-rotate=${key}`]);

    expect([exitCode, agent.asked]).toEqual([1, []]);
    expect(stdout + stderr).toContain("invalid boolean value for -rotate");
    expect(stdout + stderr).not.toContain(key);
  });

  it("rejects -assume-gone without -rotate, before it asks the agent", async () => {
    const { exitCode, stdout } = await agent.serf(["keys", "-assume-gone=db", `-use=${key}`]);

    expect([exitCode, agent.asked]).toEqual([1, []]);
    expect(stdout).toContain("need -rotate");
  });

  it("-rotate names the command that prunes a failed member", async () => {
    agent.memberList = [member("lb"), member("db", { status: "failed" })];

    const { exitCode, stdout } = await agent.serf(["keys", "-rotate", "-assume-gone=*"]);

    expect(exitCode).toBe(1);
    expect(stdout).toContain("db (failed). Bring each back, or run 'serf force-leave -prune NAME'");
  });

  describe("-rotate with members that have left", () => {
    beforeEach(() => {
      const left = [" padded", "$(reboot)", "a,b", "web-*", "web-1"];
      agent.memberList = [member("lb"), ...left.map((name) => member(name, { status: "left" }))];
      agent.answers = [{ kind: "response", from: "lb", payload: Buffer.from('{"keys":"file"}') }];
      agent.keyOutcome = { memberCount: 1, responseCount: 1 };
    });

    async function advice(...flags: string[]): Promise<string | undefined> {
      const { stdout } = await agent.serf(["keys", "-rotate", ...flags]);
      return / add (.*)\n$/.exec(stdout)?.[1];
    }

    it("prints a flag that is safe to paste, whatever their names", async () => {
      expect(await advice()).toBe(String.raw`-assume-gone='\ padded,$(reboot),a\,b,web-\*,web-1'`);
    });

    it("reads that flag as exactly those names", async () => {
      expect(await advice(String.raw`-assume-gone=\ padded,$(reboot),a\,b,web-\*`)).toBe(
        "-assume-gone=web-1",
      );
    });

    it("accepts spaces after commas, wildcards and a repeated flag", async () => {
      expect(await advice("-assume-gone=*padded, web-*,", "-assume-gone=$(reboot)")).toBe(
        String.raw`-assume-gone='a\,b'`,
      );
    });
  });

  it("lists the keys, sorted and aligned, with how many members hold each", async () => {
    agent.keyOutcome = {
      keys: new Map([
        ["b2dXAVOnNm17n2/zFhepoY7Pc63T4zqn0K8qbNiK+Mk=", 2],
        [key, 1],
      ]),
    };

    expect((await agent.serf(["keys", "-list"])).stdout).toBe(
      "==> Asking all members for installed keys...\n" +
        "==> Keys gathered, listing cluster keys...\n\n" +
        "BsR2BNqtUt1BRwYVNnc6fw==                      [1/2]\n" +
        "b2dXAVOnNm17n2/zFhepoY7Pc63T4zqn0K8qbNiK+Mk=  [2/2]\n",
    );
  });

  it("marks the primary keys on a terminal and in JSON, but not in piped text", async () => {
    const other = "AAAAAAAAAAAAAAAAAAAAAA==";
    agent.keyOutcome = {
      keys: new Map(Object.entries({ [key]: 2, [other]: 2 })),
      // The second member is too old to report its primary key.
      primaryKeys: new Map(Object.entries({ [key]: 1, "": 1 })),
    };

    const shown = await agent.serf(["keys", "-list"], { isInteractive: true });
    const piped = await agent.serf(["keys", "-list"]);
    const json = await agent.serf(["keys", "-list", "-format=json"]);

    expect(shown.stdout).toContain(`\n${other}  [2/2]\n${key}  [2/2]  primary on 1\n`);
    expect(piped.stdout).toContain(`\n${other}  [2/2]\n${key}  [2/2]\n`);
    expect(piped.stderr).toBe("");
    expect(JSON.parse(json.stdout).primaryKeys).toEqual({ [key]: 1 });
  });

  it.each([
    ["one member encrypts with it", key, 2, "still the primary key of 1 of 2 members"],
    ["it is typed with a line break", `${key}\r\n`, 2, "still the primary key of 1 of 2 members"],
    ["a member does not list its keys", "AAAA", 1, "only 1 of 2 members listed their keys"],
  ])("-strict -remove changes nothing if %s", async (_title, typed, responseCount, warning) => {
    agent.keyOutcome = { primaryKeys: new Map([[key, 1]]), responseCount };

    const { exitCode, stderr } = await agent.serf(["keys", "-strict", `-remove=${typed}`]);

    expect([exitCode, stderr]).toEqual([1, expect.stringContaining(warning)]);
    expect(agent.asked.filter(([, action]) => action === "remove")).toEqual([]);
  });

  it("-strict -remove changes nothing if a member responds with an error instead of its keys", async () => {
    agent.keyOutcome = { responseCount: 2, errorCount: 1, error: "1/2 nodes reported failure" };

    const { exitCode, stderr } = await agent.serf(["keys", "-strict", `-remove=${key}`]);

    expect([exitCode, stderr]).toEqual([1, expect.stringContaining("only 1 of 2 members listed")]);
    expect(agent.asked.filter(([, action]) => action === "remove")).toEqual([]);
  });

  it("-strict -remove warns, but still works, if the agent reports no primary keys", async () => {
    const { exitCode, stderr } = await agent.serf(["keys", "-strict", `-remove=${key}`]);

    expect([exitCode, stderr]).toEqual([0, expect.stringContaining("cannot check whether 2 of 2")]);
  });

  it("warns on standard error if a member truncated its key list", async () => {
    const notice = "truncated key list response, showing first 17 of 60 keys";
    agent.keyOutcome = { keys: new Map([[key, 1]]), messages: new Map([["foo", notice]]) };

    expect(await agent.serf(["keys", "-list"])).toMatchObject({
      exitCode: 0,
      stderr: `Keys may be missing: foo: ${notice}\n`,
    });
  });

  it("lists every member that failed, followed by the error", async () => {
    agent.keyOutcome = {
      error: "2/2 nodes reported failure",
      errorCount: 2,
      messages: new Map([
        ["foo", "Removing the primary key is not allowed"],
        ["barbar", "Removing the primary key is not allowed"],
      ]),
    };

    expect(await agent.serf(["keys", "-remove", key])).toEqual({
      exitCode: 1,
      stdout:
        "==> Removing key on all members...\n" +
        "failed:  barbar  Removing the primary key is not allowed\n" +
        "failed:  foo     Removing the primary key is not allowed\n\n" +
        "Error removing key: 2/2 nodes reported failure\n",
      stderr: "",
    });
  });

  it.each([
    ["install", "Error installing key"],
    ["use", "Error changing primary key"],
    ["remove", "Error removing key"],
  ])("-%s prints an error from the agent", async (action, prefix) => {
    agent.failure = new Error("illegal base64 data at input byte 0");

    const { exitCode, stdout } = await agent.serf(["keys", `-${action}=foo`]);

    expect(exitCode).toBe(1);
    expect(stdout.split("\n").slice(1)).toEqual([
      "",
      `${prefix}: illegal base64 data at input byte 0`,
      "",
    ]);
  });

  it("-list prints an error from the agent", async () => {
    agent.failure = new Error("no");

    expect((await agent.serf(["keys", "-list"])).stdout).toContain(
      "\n\nFailed to gather member keys: no\n",
    );
  });

  it("-format=json prints only the gateway's JSON object, and keeps the exit code", async () => {
    agent.keyOutcome = { keys: new Map([[key, 2]]) };
    const list = await agent.serf(["keys", "-list", "-format=json"]);
    agent.keyOutcome = {
      error: "1/2 nodes reported failure",
      errorCount: 1,
      messages: new Map([["<foo>", "no"]]),
    };
    const use = await agent.serf(["keys", `-use=${key}`, "-format=json"]);

    expect(list).toEqual({
      exitCode: 0,
      stdout: `{\n  "keys": {\n    "${key}": 2\n  },\n  "members": 2,\n  "responses": 2,\n  "errors": 0,\n  "messages": {}\n}\n`,
      stderr: "",
    });
    expect(use.exitCode).toBe(1);
    expect(JSON.parse(use.stdout)).toEqual({
      members: 2,
      responses: 2,
      errors: 1,
      messages: { "<foo>": "no" },
      error: "1/2 nodes reported failure",
    });
  });

  it("lists the valid formats if the format is unknown", async () => {
    expect(await agent.serf(["keys", "-list", "-format=xml"])).toMatchObject({
      exitCode: 1,
      stdout: "Invalid format: xml. Choose text or json\n",
    });
  });

  it("requires exactly one action before it connects; an empty value does not count", async () => {
    const both = await agent.serf(["keys", "-install", "foo", "-list", "-rpc-addr=127.0.0.1:1"]);
    const none = await agent.serf(["keys", "-install=", "-rpc-addr=127.0.0.1:1"]);

    expect(both).toEqual({
      exitCode: 1,
      stdout: "Only one of -install, -use, -remove, or -list allowed\n",
      stderr: "",
    });
    expect(none).toEqual({ exitCode: 1, stdout: `${usage(keysCommand)}\n`, stderr: "" });
  });
});
