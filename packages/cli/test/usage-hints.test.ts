import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runCli } from "../src/main.ts";
import { FakeAgent, member } from "./support/fake-agent.ts";
import { FakeTerminal, type FakeTerminalOptions } from "./support/fake-terminal.ts";

async function serf(words: readonly string[], options: FakeTerminalOptions) {
  const terminal = new FakeTerminal(options);
  const exitCode = await runCli(words, terminal);
  return { exitCode, stdout: terminal.stdout, stderr: terminal.stderr };
}

describe("a spelling hint", () => {
  it("suggests the closest command, after HashiCorp Serf's usual output", async () => {
    const { exitCode, stderr } = await serf(["memebrs"], {});

    expect(exitCode).toBe(127);
    expect(stderr).toMatch(
      /^Usage: serf .*\n\nThere is no command "memebrs"\. Did you mean "members"\?\n$/s,
    );
  });

  it("suggests the closest flag", async () => {
    const { stderr } = await serf(["members", "-statsu=left"], {});

    expect(stderr).toBe(
      'flag provided but not defined: -statsu\nThere is no flag "-statsu". Did you mean "-status"?\n',
    );
  });
});

describe("an unexpected argument", () => {
  it("is reported on a terminal, and silently ignored in scripts as in HashiCorp Serf", async () => {
    const agent = await FakeAgent.start();
    agent.memberList = [member("a")];
    try {
      const interactive = await agent.serf(["members", "alive"], { isInteractive: true });
      const script = await agent.serf(["members", "alive"]);

      expect(interactive.stderr).toBe(
        "Warning: members takes only flags, and ignores its arguments.\n",
      );
      expect(script).toEqual({ exitCode: 0, stdout: interactive.stdout, stderr: "" });
    } finally {
      await agent.close();
    }
  });
});

describe("explicitly requested help", () => {
  it("goes to standard output if it is piped, as in `serf event -h | less`", async () => {
    const piped = await serf(["event", "-h"], { isErrInteractive: true });
    const script = await serf(["event", "-h"], {});

    expect(piped.stdout).toMatch(/^Usage: serf event /);
    expect(piped.stderr).toBe("");
    expect(script).toEqual({ exitCode: 0, stdout: "", stderr: piped.stdout });
    expect(await serf(["event", "-h"], { isErrDiscarded: true })).toEqual(piped);
  });
});

describe("a -status filter", () => {
  let agent: FakeAgent;
  beforeAll(async () => {
    agent = await FakeAgent.start();
    agent.memberList = [member("a")];
  });
  afterAll(() => agent.close());

  it("prints only a warning if it matches no valid status", async () => {
    expect(await agent.serf(["members", "-status=faild"])).toEqual({
      exitCode: 0,
      stdout: "\n",
      stderr:
        'Warning: no member can have the status "faild": use alive, leaving, left or failed. Did you mean "failed"?\n',
    });
  });

  it.each(["failed", "(left|failed)", "f.*", "(?i)FAILED"])(
    "prints no warning for the valid pattern %s",
    async (status) => {
      const { stdout, stderr } = await agent.serf(["members", `-status=${status}`]);

      expect([stdout, stderr]).toEqual(["\n", ""]);
    },
  );
});
