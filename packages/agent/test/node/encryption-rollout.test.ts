import { until } from "@x/test-support";
import { afterEach, describe, expect, it } from "vitest";
import { Agent } from "../../src/agent.ts";
import type { AgentConfig } from "../../src/config/agent-config.ts";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import { AgentLog } from "../../src/log/agent-log.ts";
import { Metrics } from "../../src/telemetry/metrics.ts";

const agents = new Map<string, Agent>();
afterEach(async () => {
  await Promise.all([...agents.values()].map((agent) => agent.close()));
  agents.clear();
});

async function start(name: string, change: Partial<AgentConfig>, port = 0): Promise<Agent> {
  const agent = await Agent.start({
    config: { ...defaultAgentConfig, nodeName: name, profile: "local", ...change },
    network: { bind: { address: "127.0.0.1", port } },
    log: new AgentLog({
      level: "ERR",
      format: "text",
      writeTerminal: () => {},
      now: () => new Date(0),
    }),
    metrics: new Metrics(() => 0, "host"),
    onShutdownRequest: () => {},
  });
  agents.set(name, agent);
  return agent;
}

const addressOf = (agent: Agent): string => `127.0.0.1:${agent.serf.localMember.endpoint.port}`;
const join = (agent: Agent, other: Agent): Promise<number> =>
  agent.backend.join([addressOf(other)], { ignoreOldEvents: true });

function aliveCount(agent: Agent): number {
  return agent.serf.members.filter(({ status }) => status === "alive").length;
}

describe("docs/operations/security.md", () => {
  it("keeps a running cluster connected at every step of enabling encryption", async () => {
    const encryptKey = "YWFhYWFhYWFhYWFhYWFhYQ==";
    const steps: readonly Partial<AgentConfig>[] = [
      { encryptKey, encryptVerifyIncoming: false, encryptVerifyOutgoing: false },
      { encryptKey, encryptVerifyIncoming: false },
      { encryptKey },
    ];
    const names = ["a", "b", "c"];
    for (const name of names) await start(name, {});
    const [a, b, c] = agents.values();
    if (a === undefined || b === undefined || c === undefined) throw new Error("three are running");
    await join(b, a);
    await join(c, a);

    for (const step of steps) {
      for (const name of names) {
        const stopped = agents.get(name);
        const port = stopped?.serf.localMember.endpoint.port;
        await stopped?.leave();
        await stopped?.close();
        agents.delete(name);
        const others = [...agents.values()];
        const restarted = await start(name, step, port);
        for (const other of others) await join(restarted, other);
        await until(`${name} is back`, () =>
          [...agents.values()].every((each) => aliveCount(each) === 3),
        );
      }
    }

    const stranger = await start("stranger", {});
    await expect(join(stranger, agents.get("a") ?? stranger)).rejects.toThrow(
      "Remote state is encrypted and encryption is not configured",
    );
  });

  it("isolates clusters with different labels, and suggests the cause", async () => {
    const blue = await start("blue", { label: "blue" });
    const red = await start("red", { label: "red" });
    const sky = await start("sky", { label: "blue" });

    await expect(join(red, blue)).rejects.toThrow("check that both members have the same label");
    expect(await join(sky, blue)).toBe(1);
    expect([aliveCount(red), aliveCount(sky)]).toEqual([1, 2]);
  });
});
