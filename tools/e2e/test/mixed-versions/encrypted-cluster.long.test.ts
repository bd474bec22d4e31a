/** Runs this version, the latest release and HashiCorp Serf in one encrypted cluster. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { recordedCommits } from "@x/test-support";
import { afterAll, expect, it } from "vitest";
import { AgentGroup, type AgentProcess, waitForMemberLists } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { releasedProgram } from "@x/test-support/released-program";

const ours = ourProgram();
const reference = referenceProgram();
const directory = mkdtempSync(join(tmpdir(), "encrypted-cluster-"));
const group = new AgentGroup();
const OLD = Buffer.alloc(16, 7).toString("base64");
const NEW = Buffer.alloc(32, 8).toString("base64");
const NAMES = ["current", "hashicorp", "released"];

afterAll(async () => {
  await group.close();
  rmSync(directory, { recursive: true });
});

function start(program: Program, node: string, ...flags: string[]): Promise<AgentProcess> {
  const path = join(directory, node);
  writeFileSync(`${path}.keys`, JSON.stringify([OLD]));
  const handlers = [
    `-event-handler=user=echo $SERF_USER_EVENT >> ${path}.events`,
    "-event-handler=query:who=printf %s $SERF_SELF_NAME",
  ];
  return group.start(program, {
    node,
    flags: [`-keyring-file=${path}.keys`, ...handlers, ...flags],
  });
}

function read(name: string): string {
  const path = join(directory, name);
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

/** Sends an event and a query from each agent, and expects every agent to receive them. */
async function exchange(agents: readonly AgentProcess[], round: string): Promise<void> {
  const send = async (agent: AgentProcess): Promise<void> => {
    const event = `${round}-${agent.node}`;
    await agent.command(ours, ["event", "-coalesce=false", event]);
    const { stdout } = await agent.command(ours, ["query", "-format=json", "-timeout=5s", "who"]);
    const { Responses: responses } = JSON.parse(stdout) as { Responses: Record<string, string> };
    expect(Object.values(responses).sort()).toEqual(NAMES);
    for (const name of NAMES) await expect.poll(() => read(`${name}.events`)).toContain(event);
  };
  await Promise.all(agents.map(send));
}

it.skipIf(reference === undefined)(
  "exchanges events and queries before and after a key rotation",
  async () => {
    const released = await releasedProgram([...recordedCommits().keys()].at(-1) ?? "");
    const current = await start(ours, "current");
    const agents = [
      current,
      await start(released, "released", `-join=${current.bind}`),
      await start(reference as Program, "hashicorp", `-join=${current.bind}`),
    ];
    await waitForMemberLists(agents, { current: "alive", released: "alive", hashicorp: "alive" });
    await exchange(agents, "before");

    for (const step of [`-install=${NEW}`, `-use=${NEW}`, `-remove=${OLD}`]) {
      expect(await current.command(ours, ["keys", "-strict", step])).toMatchObject({ exitCode: 0 });
    }

    for (const name of NAMES) expect(JSON.parse(read(`${name}.keys`))).toEqual([NEW]);
    await exchange(agents, "after");
  },
);
