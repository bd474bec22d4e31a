/** Replaces real HashiCorp Serf agents in a cluster that retains old events. */
import { readFileSync } from "node:fs";
import { until } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { type AgentProcess, waitForMemberLists } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { EventFleet } from "./event-fleet.ts";

const ours = ourProgram();
const reference = referenceProgram() as Program;

class Fleet extends EventFleet {
  /** Starts a HashiCorp Serf agent, and waits until it can stop cleanly. */
  async startOld(node: string, flags: readonly string[] = []): Promise<AgentProcess> {
    const agent = await this.start(reference, node, flags);
    await agent.sees("Received event: member-join");
    return agent;
  }

  /** Forms a cluster in which `web` has skipped a reboot from before its join. */
  async skipReboot() {
    const seed = await this.startOld("seed");
    const join = [`-join=${seed.bind}`];
    const peers = await Promise.all(["db", "cache"].map((node) => this.startOld(node, join)));
    await this.send(seed, "reboot", [seed, ...peers]);
    for (const agent of [seed, ...peers]) {
      await until(`${agent.node} has stopped gossiping the reboot`, async () =>
        (await agent.command(reference, ["info"])).stdout.includes("event_queue = 0"),
      );
    }
    return { seed, peers, join, web: await this.startOld("web", join) };
  }

  /** Stops an agent, and starts ours from its snapshot. */
  async replace(agent: AgentProcess, flags: readonly string[]): Promise<AgentProcess> {
    await agent.kill("SIGTERM");
    return this.start(ours, agent.node, flags, agent.bindPort);
  }

  hasClusterId({ node }: AgentProcess): boolean {
    return /^# cluster: [1-9]/m.test(readFileSync(this.snapshotOf(node), "utf8"));
  }
}

describe.skipIf(reference === undefined)("a migrated agent", { timeout: 300_000 }, () => {
  it("runs no old event, neither at its first start nor after an early restart", async () => {
    const fleet = new Fleet();
    const { join, peers, seed, web } = await fleet.skipReboot();

    const sender = await fleet.replace(web, join);
    await fleet.send(sender, "v1", [seed, sender, ...peers]);
    await fleet.send(seed, "v2", [seed, sender, ...peers]);
    // While the sender is stalled, the next two agents agree on a cluster ID without it.
    sender.signal("SIGSTOP");
    const migrated: AgentProcess[] = [];
    for (const peer of peers)
      migrated.push(await fleet.replace(peer, [`-join=${(migrated[0] ?? seed).bind}`]));
    await until("a cluster ID is saved", () => migrated.some((one) => fleet.hasClusterId(one)));
    const early = migrated.find((one) => fleet.hasClusterId(one)) as AgentProcess;
    await early.kill("SIGTERM");
    sender.signal("SIGCONT");
    const others = [seed, sender, ...migrated.filter((one) => one !== early)];
    const seeds = others.map(({ bind }) => `-join=${bind}`);
    const all = [...others, await fleet.start(ours, early.node, seeds, early.bindPort)];
    await waitForMemberLists(all, Object.fromEntries(all.map(({ node }) => [node, "alive"])));
    await fleet.send(sender, "v3", all);

    expect(["web", "db", "cache"].map((node) => fleet.ran(node).join(" "))).toEqual([
      "v1 v2 v3",
      "reboot v1 v2 v3",
      "reboot v1 v2 v3",
    ]);
  });

  it("runs old events with -replay, even while its seed is down", async () => {
    const fleet = new Fleet();
    const { seed, web } = await fleet.skipReboot();

    const migrated = await fleet.replace(web, ["-retry-join=127.0.0.1:1", "-replay"]);
    await fleet.awaitEvent("reboot", [migrated]);
    await fleet.send(seed, "v1", [migrated]);

    expect(fleet.ran("web")).toEqual(["reboot", "v1"]);
  });
});
