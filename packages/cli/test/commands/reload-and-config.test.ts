import type { ReloadOutcome } from "@x/agent";
import { configChanges } from "@x/agent/internal";
import { describe, expect, it, onTestFinished } from "vitest";
import { FakeAgent } from "../support/fake-agent.ts";
import { type RealAgent, realAgent } from "../support/real-agent.ts";

const KEY = Buffer.alloc(32, 1).toString("base64");

describe("serf reload", () => {
  /** Starts an agent whose configuration has changed. Reading the files is the application's job. */
  async function changedAgent(): Promise<RealAgent> {
    async function onReloadRequest(): Promise<ReloadOutcome> {
      const { agent } = running;
      const next = { ...agent.config, tags: { role: "db" }, nodeName: "b" };
      const changes = configChanges(agent.config, next);
      await agent.reload(next);
      return { ...changes, notices: ["Warning: one"], faults: [] };
    }
    const running = await realAgent("a", { tags: { role: "web" } }, { onReloadRequest });
    return running;
  }

  it("lists the applied settings and those that need a restart, and serf config agrees", async () => {
    const { serf } = await changedAgent();

    expect(await serf(["reload"])).toEqual({
      exitCode: 0,
      stdout:
        "Warning: one\nConfiguration reloaded. Changed: tags\nNot applied until a restart: node_name\n",
      stderr: "",
    });
    expect(JSON.parse((await serf(["config"])).stdout)).toMatchObject({
      node_name: "a",
      tags: { role: "db" },
    });
    expect((await serf(["reload"])).stdout).toContain("\nConfiguration reloaded.\n");
  });

  it("prints JSON", async () => {
    const { exitCode, stdout } = await (await changedAgent()).serf(["reload", "-format=json"]);

    expect([exitCode, JSON.parse(stdout)]).toEqual([
      0,
      {
        ok: true,
        changed: ["tags"],
        restart: ["node_name"],
        warnings: ["Warning: one"],
        errors: [],
      },
    ]);
  });

  it("fails with the errors of an invalid configuration, in both formats", async () => {
    const outcome = { notices: [], faults: ["one", "two"], reloadedKeys: [], restartKeys: [] };
    const { serf } = await realAgent("a", {}, { onReloadRequest: () => Promise.resolve(outcome) });

    const json = await serf(["reload", "-format=json"]);

    expect(await serf(["reload"])).toMatchObject({ exitCode: 1, stdout: "one\ntwo\n" });
    expect([json.exitCode, JSON.parse(json.stdout)]).toMatchObject([
      1,
      { ok: false, errors: ["one", "two"] },
    ]);
  });
});

it("serf config prints neither the encryption key nor the token", async () => {
  const { serf } = await realAgent(
    "a",
    { encryptKey: KEY, rpcAuth: "secret" },
    { token: "secret" },
  );

  const { exitCode, stdout } = await serf(["config", "-rpc-auth=secret"]);

  expect([exitCode, JSON.parse(stdout)]).toMatchObject([0, { node_name: "a" }]);
  expect([stdout.includes(KEY), stdout.includes("secret")]).toEqual([false, false]);
});

it.each([
  ["reload", "Send it SIGHUP"],
  ["config", "`serf info` shows"],
])("serf %s names the alternative for HashiCorp Serf's agent", async (command, advice) => {
  const agent = await FakeAgent.start();
  onTestFinished(() => agent.close());

  const { exitCode, stdout } = await agent.serf([command]);

  expect([exitCode, stdout]).toEqual([1, expect.stringContaining(advice)]);
});
