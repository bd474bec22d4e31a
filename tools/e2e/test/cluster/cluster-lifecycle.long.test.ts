/**
 * Tests join, leave, crash and rejoin with real processes. Covers mixes of our agent and HashiCorp
 * Serf, with and without encryption.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join as joinPath } from "node:path";
import { until } from "@x/test-support";
import { afterAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();
const key = "6TT/jqsMbQKNl8nFsBPLfA==";
const directory = mkdtempSync(joinPath(tmpdir(), "cluster-life-"));
const configFile = joinPath(directory, "agent.json");
// A short reconnect interval keeps the test fast.
writeFileSync(configFile, JSON.stringify({ reconnect_interval: "2s" }));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface ClusterMix {
  readonly title: string;
  readonly first: Program;
  readonly second: Program;
  readonly third: Program;
  /** The CLI that sends the commands. In a mixed cluster, it is the same program as `third`. */
  readonly cli: Program;
  readonly isEncrypted: boolean;
}

/**
 * Returns the combinations of implementations to test. In each cluster, the first two agents stay
 * up, while the third agent leaves and crashes. Each implementation is tested in both roles.
 */
function clusterMixes(): ClusterMix[] {
  const list: ClusterMix[] = [];
  for (const isEncrypted of [false, true]) {
    const suffix = isEncrypted ? ", encrypted" : "";
    list.push({
      title: `only our agents${suffix}`,
      first: ours,
      second: ours,
      third: ours,
      cli: ours,
      isEncrypted,
    });
    if (reference === undefined) continue;
    list.push(
      {
        title: `two of our agents, one HashiCorp agent, HashiCorp CLI${suffix}`,
        first: ours,
        second: ours,
        third: reference,
        cli: reference,
        isEncrypted,
      },
      {
        title: `two HashiCorp agents, one of our agents, our CLI${suffix}`,
        first: reference,
        second: reference,
        third: ours,
        cli: ours,
        isEncrypted,
      },
    );
  }
  return list;
}

describe("a cluster", () => {
  it.concurrent.each(clusterMixes())(
    "handles a join, a leave, a crash and a rejoin: $title",
    async (mix) => {
      const group = new AgentGroup();
      try {
        await runLifecycle(group, mix);
      } finally {
        await group.close();
      }
    },
    240_000,
  );
});

async function runLifecycle(group: AgentGroup, mix: ClusterMix): Promise<void> {
  const { cli } = mix;
  const flags = [
    "-profile=local",
    `-config-file=${configFile}`,
    ...(mix.isEncrypted ? [`-encrypt=${key}`] : []),
  ];
  const foo = await group.start(mix.first, { node: "foo", flags });
  const bar = await group.start(mix.second, { node: "bar", flags });
  const pair = [foo, bar];
  await foo.lists({ foo: "alive" }, cli);
  await bar.lists({ bar: "alive" }, cli);

  const join = await foo.command(cli, ["join", bar.bind]);

  expect(join).toEqual({
    exitCode: 0,
    stdout: "Successfully joined cluster by contacting 1 nodes.\n",
    stderr: "",
  });
  for (const agent of pair) await agent.lists({ foo: "alive", bar: "alive" }, cli);
  await foo.sees("EventMemberJoin: bar 127.0.0.1");
  await bar.sees("EventMemberJoin: foo 127.0.0.1");

  const third = { node: "baz", flags: [...flags, `-join=${foo.bind}`] };
  const baz = await group.start(mix.third, third);
  expect(baz.output).toContain("Joining cluster...(replay: false)");
  expect(baz.output).toContain("Join completed. Synced with 1 initial agents");
  await waitForMemberLists([...pair, baz], "alive", cli);

  await leaveByInterrupt(baz, pair, cli);

  const ports = { bindPort: baz.bindPort, rpcPort: baz.rpcPort };
  const again = await group.start(mix.third, { ...third, ...ports });
  await waitForMemberLists(pair, "alive", cli);
  await crash(again, pair, cli);
  await group.start(mix.third, { node: "baz", flags, ...ports });
  await waitForMemberLists(pair, "alive", cli);
}

/** Waits until every agent lists foo and bar as alive, and baz with the given status. */
async function waitForMemberLists(
  agents: readonly AgentProcess[],
  baz: "alive" | "left" | "failed",
  cli: Program,
): Promise<void> {
  for (const agent of agents) await agent.lists({ foo: "alive", bar: "alive", baz }, cli);
}

async function leaveByInterrupt(
  baz: AgentProcess,
  others: readonly AgentProcess[],
  cli: Program,
): Promise<void> {
  baz.signal("SIGINT");

  expect(await baz.ends()).toBe(0);
  expect(baz.output).toContain("==> Caught signal: interrupt");
  expect(baz.output).toContain("==> Gracefully shutting down agent...");
  for (const agent of others) await agent.sees("EventMemberLeave: baz 127.0.0.1");
  await waitForMemberLists(others, "left", cli);
}

async function crash(
  baz: AgentProcess,
  others: readonly AgentProcess[],
  cli: Program,
): Promise<void> {
  baz.signal("SIGKILL");
  await baz.ends();

  for (const agent of others) await agent.sees("EventMemberFailed: baz 127.0.0.1");
  await waitForMemberLists(others, "failed", cli);
  const output = (): string => others.map((agent) => agent.output).join("");
  expect(output()).toContain("Suspect baz has failed, no acks received");
  expect(output()).toMatch(/Marking baz as failed, suspect timeout reached/);
  // Reconnect attempts are randomised, so accept an attempt by either member.
  await until("a reconnect is tried", () =>
    /attempting reconnect to baz 127\.0\.0\.1/.test(output()),
  );
}
