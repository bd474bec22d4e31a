/** Measures how long a new instance takes to reach another member's DNS, among real agents. */
import { Resolver } from "node:dns/promises";
import { setTimeout as delay } from "node:timers/promises";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort } from "@x/test-support";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import type { Program } from "@x/test-support/programs";
import { summarize } from "../statistics.ts";

const SMALL_CLUSTER = 16;
const REGISTRATION_COUNT = 20;
const PHASE_MS = 10_000;

/**
 * Measures the time from registration until an instance appears in DNS, and returns a sentence for
 * the report. The instances have no health check, so they pass immediately.
 */
export async function registrationText(program: Program): Promise<string> {
  const [group, dnsPort] = [new AgentGroup(), await freePort()];
  const resolver = new Resolver({ timeout: 1_000, tries: 1 });
  resolver.setServers([`127.0.0.1:${dnsPort}`]);
  try {
    const flags = [`-dns-addr=127.0.0.1:${dnsPort}`];
    const reader = await group.start(program, { node: "reader", flags });
    const members: AgentProcess[] = [];
    while (members.length < SMALL_CLUSTER - 1) {
      const options = { node: `web-${members.length}`, flags: [`-join=${reader.bind}`] };
      members.push(await group.start(program, options));
    }
    await delay(PHASE_MS);
    const timesMs: number[] = [];
    for (const [index, member] of [...members, ...members].slice(0, REGISTRATION_COUNT).entries()) {
      await using client = await connectRpc({ address: member.rpc });
      await client.services.list();
      const isInDns = () =>
        resolver.resolve4(`v${index}.web.service.serf`).then(Boolean, () => false);
      const instance = { name: "web", id: `web-${index}`, port: 80, tags: [`v${index}`] };
      const startMs = performance.now();
      await client.services.register([instance]);
      while (!(await isInDns()) && performance.now() - startMs < PHASE_MS) await delay(1);
      timesMs.push(performance.now() - startMs);
      await delay(500);
    }
    const [median, longest] = [summarize(timesMs).median, Math.max(...timesMs)].map(Math.round);
    return `In a separate cluster of ${SMALL_CLUSTER} real agents, a new instance whose service document must be fetched appears in another member's DNS ${median} ms after it is registered (median of ${REGISTRATION_COUNT} runs, maximum ${longest} ms).`;
  } finally {
    await group.close();
  }
}
