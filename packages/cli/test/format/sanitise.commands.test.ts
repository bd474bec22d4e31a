import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ack, FakeAgent, member, response } from "../support/fake-agent.ts";

const HOSTILE = "a\u001b[2J\u009b\r\nforged  10.0.0.9:7946  alive";
// oxlint-disable-next-line no-control-regex -- the tests search for control characters
const CONTROL = /[\u001b\u009b\r]/;

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.memberList = [member(HOSTILE, { tags: { [HOSTILE]: HOSTILE } }), member(`${HOSTILE}2`)];
  agent.answers = [ack(HOSTILE), response(HOSTILE, "\u001b[2J\u009b")];
  agent.statsGroups = { tags: { role: HOSTILE } };
  agent.keyOutcome = { keys: new Map([[HOSTILE, 1]]), messages: new Map([[HOSTILE, HOSTILE]]) };
});
afterEach(() => agent.close());

const TEXTS = ["members", "info", "query load", "reachability -verbose", "keys -list"];

describe("an untrusted string from another member", () => {
  it.each(TEXTS)("cannot forge a line in serf %s, even if the output is piped", async (line) => {
    const { stdout, stderr } = await agent.serf(line.split(" "));

    expect(stdout).toContain("\\x0d\\nforged");
    expect(stdout + stderr).not.toMatch(/^forged|\r/m);
  });

  it.each([...TEXTS, "members -format=json", "info -format=json", "keys -list -format=json"])(
    "cannot inject terminal escapes into serf %s",
    async (line) => {
      const { stdout, stderr } = await agent.serf(line.split(" "), {
        isInteractive: true,
        environment: { NO_COLOR: "1" },
      });

      expect(stdout).toContain("forged");
      // Ignore the escape sequence that the CLI uses to erase its progress line.
      expect(stdout.replaceAll("\u001b[1A\r\u001b[J", "") + stderr).not.toMatch(CONTROL);
    },
  );

  it("cannot inject terminal escapes through an error from the agent", async () => {
    agent.failure = new Error(HOSTILE);

    const { stdout } = await agent.serf(["join", "a"], { isInteractive: true });

    expect(stdout).toContain("\\x1b[2J");
    expect(stdout).not.toMatch(CONTROL);
  });

  it("round-trips through JSON output, even on a terminal", async () => {
    const { stdout } = await agent.serf(["info", "-format=json"], { isInteractive: true });

    expect(JSON.parse(stdout)).toEqual({ tags: { role: HOSTILE } });
  });
});
