/**
 * Tests a rolling change of `probe_interval` in a cluster that also contains HashiCorp Serf agents.
 */
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { type AgentProcess, waitForMemberLists } from "@x/test-support/agent-process";
import { ourProgram, referenceProgram } from "@x/test-support/programs";
import { ScenarioHarness } from "../feature-coverage/scenario-harness.ts";

const reference = referenceProgram();

it.skipIf(reference === undefined)(
  "tuned, default and HashiCorp agents agree during a rolling change",
  async () => {
    if (reference === undefined) return;
    const [ours, theirs] = [
      new ScenarioHarness(ourProgram(), "file"),
      new ScenarioHarness(reference, "file"),
    ];
    onTestFinished(() => ours.close());
    onTestFinished(() => theirs.close());
    const seed = await theirs.start({ node_name: "hashicorp-1", profile: "lan" });
    const common = { profile: "lan", start_join: [seed.bind] };
    const victim = await theirs.start({ ...common, node_name: "hashicorp-2" });
    const agents = await Promise.all(
      ["web-1", "web-2", "web-3"].map((node_name) => ours.start({ ...common, node_name })),
    );
    const alive = Object.fromEntries([seed, victim, ...agents].map(({ node }) => [node, "alive"]));
    const failed = { ...alive, [victim.node]: "failed" };
    const tune = async (index: number): Promise<void> => {
      const old = agents[index] as AgentProcess;
      await old.kill("SIGINT");
      const identity = { node_name: old.node, bind: old.bind };
      agents[index] = await ours.start({ ...common, ...identity, probe_interval: "200ms" });
    };

    for (const index of [0, 1]) {
      await waitForMemberLists([seed, ...agents], alive);
      await tune(index);
    }
    await waitForMemberLists([seed, ...agents], alive);
    // Make the victim fail repeatedly until flap damping holds it on all of our agents. This
    // requires the agent with the default `probe_interval` to count the failures that the faster
    // agents declare. Four failures are normally enough.
    const holdsVictim = ({ output }: AgentProcess) =>
      /WARN.*serf: .*hashicorp-2 .*failed/.test(output);
    for (let failure = 0; failure < 8 && !agents.every(holdsVictim); failure += 1) {
      victim.signal("SIGSTOP");
      await waitForMemberLists([seed, ...agents], failed);
      victim.signal("SIGCONT");
      await seed.lists(alive);
      for (const agent of agents) {
        await until(
          `${agent.node} has noticed the recovery`,
          async () => holdsVictim(agent) || (await agent.members()).get(victim.node) === "alive",
        );
      }
    }
    await waitForMemberLists(agents, failed);

    await tune(2);
    await agents[2]?.lists(alive);
    await victim.kill();
    await waitForMemberLists([seed, ...agents], failed);
    expect(seed.output).not.toMatch(/Failed to decode/);
  },
);
