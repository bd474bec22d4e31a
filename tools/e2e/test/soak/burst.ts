/** One burst of mixed load: events, queries, RPC, DNS, HTTP, reloads and member churn. */
import { connectRpc } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { expect } from "vitest";
import type { AgentProcess } from "@x/test-support/agent-process";
import type { Deployment } from "./deployment.ts";
import { OPERATIONS } from "./operations.ts";

/** How often one burst repeats each of these operations. */
const REPETITIONS = {
  "user events": 1_000,
  queries: 50,
  "handler scripts": 5,
  reloads: 2,
  "tag changes": 5,
  "registrations and drains": 5,
  "health checks": 2,
  heartbeats: 50,
  "HTTP requests": 10,
  "abandoned HTTP streams": 5,
  "Consul blocking queries": 5,
  "DNS queries": 50,
  reconnects: 1,
};
const PEER_EVENT_COUNT = 1_000;
const RPC_CONNECTION_COUNT = 20;

/**
 * Runs a burst against an agent with the consumers `ui`, `dns` and `render`.
 *
 * @param peer - another member, which sends events to the agent and acknowledges its queries.
 * @param prefix - makes the names of this burst's events, services and members unique.
 */
export async function runBurst(
  deployment: Deployment,
  peer: AgentProcess,
  prefix: string,
): Promise<void> {
  for (const [title, count] of Object.entries(REPETITIONS)) {
    const operation = OPERATIONS.find((each) => each.title === title);
    if (operation === undefined) throw new Error(`there is no operation "${title}"`);
    const run = (index: number) => operation.run(deployment, `${prefix}-${index}`);
    await repeat(count, operation.concurrency ?? 8, run);
  }
  await repeat(RPC_CONNECTION_COUNT, 4, async (index) => {
    await using visitor = await connectRpc({ address: deployment.address("rpc") });
    await visitor.membersFiltered({ name: `agent|${prefix}-${index}` });
  });
  await receiveEvents(deployment, peer, prefix);
  await churn(deployment, prefix);
}

async function repeat(
  count: number,
  concurrency: number,
  run: (index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await run(next++);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}

/** Sends events from the peer, and waits until the agent delivers the last one. */
async function receiveEvents({ client }: Deployment, peer: AgentProcess, name: string) {
  await using sender = await connectRpc({ address: peer.rpc });
  await using last = client.events(`user:${name}-last`);
  await last.ready;
  await repeat(PEER_EVENT_COUNT, 8, (index) => sender.userEvent(name, `${index}`.padEnd(200)));
  await sender.userEvent(`${name}-last`, "");
  expect(await last[Symbol.asyncIterator]().next()).toMatchObject({ done: false });
}

/** Two members join. One leaves, and the other crashes and is removed by an operator. */
async function churn(deployment: Deployment, prefix: string): Promise<void> {
  const { client } = deployment;
  const aliveCount = async () =>
    (await client.membersFiltered({ name: `${prefix}-.*`, status: "alive" })).length;
  const leaver = await deployment.startPeer(`${prefix}-leaver`);
  const crasher = await deployment.startPeer(`${prefix}-crasher`);
  await until("both members have joined", async () => (await aliveCount()) === 2);
  await crasher.kill();
  await client.forceLeave(crasher.node);
  await leaver.kill("SIGINT");
  await until("both members have departed", async () => (await aliveCount()) === 0);
}
