/**
 * `npm run bench:catalogue`: measures the CPU cost and latency of DNS and `/v1/services` on one
 * agent in a large, changing cluster, and updates `docs/bench/gateway.md`.
 *
 * Pass a commit as the argument to measure that earlier release. The results are then only printed.
 */
import { Resolver } from "node:dns/promises";
import { setTimeout as delay } from "node:timers/promises";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort } from "@x/test-support";
import { AgentGroup, AgentProcess } from "../../interop/src/agent-process.ts";
import { ourProgram } from "../../interop/src/programs.ts";
import { releasedProgram } from "../../interop/src/released-program.ts";
import { RunningProgram } from "../../interop/src/running-program.ts";
import { FakeMembers } from "./measure/fake-members.ts";
import { machine, formatNumber, table, today, writeBlocks } from "./update-docs.ts";
import { cpuMs } from "./resource-usage.ts";
import { summarize } from "./statistics.ts";

const MEMBER_COUNTS = [500, 5_000];
const SERVICES_PER_MEMBER = 5;
const INSTANCES_PER_SERVICE = 50;
const PER_SECOND = 20;
const SMALL_CLUSTER = 16;
const REGISTRATION_COUNT = 20;
const LIST_COUNT = 5;
const PHASE_MS = 10_000;
/**
 * How long to wait after adding the fake members, so that the agent can finish gossiping about
 * them. The same delay is allowed for `serf ui` to start.
 */
const SETTLE_MS = 20_000;

const [commit] = process.argv.slice(2);
const program = commit === undefined ? ourProgram() : await releasedProgram(commit);
const columns: (readonly string[])[] = [];
for (const memberCount of MEMBER_COUNTS) columns.push(await measure(memberCount));
const titles = [
  `CPU usage at ${PER_SECOND} DNS queries/s`,
  `CPU usage at the same query rate, with ${PER_SECOND} member updates/s`,
  "Median DNS latency during the member updates",
  "CPU time of `GET /v1/services` with an unchanged catalogue",
  "Maximum DNS latency during the first `GET /v1/services`",
  "Latency of a single-service request to a separate `serf ui` process",
  "Time for a change to wake a Consul blocking query on `serf ui`",
];
const rows = titles.map((title, index) => [title, ...columns.map((cells) => cells[index] ?? "")]);
const spread = commit === undefined ? await registrationText() : "";
const catalogue = `${table([["Measurement", ...MEMBER_COUNTS.map((count) => `${formatNumber(count)} members`)], ...rows])}

\`npm run bench:catalogue\` measured this on ${today()} on ${machine()}. One real agent serves HTTP and DNS, and the other members are simulated by sending it gossip messages. Each member has ${SERVICES_PER_MEMBER} services, and each service has ${INSTANCES_PER_SERVICE} instances. CPU usage covers the whole agent and is a percentage of one core. ${spread}`;
console.log(catalogue);
if (commit === undefined) await writeBlocks("docs/bench/gateway.md", { catalogue });

async function measure(memberCount: number): Promise<readonly string[]> {
  const [httpPort, dnsPort] = [await freePort(), await freePort()];
  const flags = [`-http-addr=127.0.0.1:${httpPort}`, `-dns-addr=127.0.0.1:${dnsPort}`];
  const agent = await AgentProcess.start(program, { node: "own", flags });
  const fakeMembers = await FakeMembers.open(agent.bindPort);
  const resolver = new Resolver({ timeout: 20_000, tries: 1 });
  resolver.setServers([`127.0.0.1:${dnsPort}`]);
  const queryDns = () => timed(() => resolver.resolve4("service-0.service.serf"));
  const list = () =>
    timed(async () => (await fetch(`http://127.0.0.1:${httpPort}/v1/services`)).arrayBuffer());
  try {
    await populateCluster(agent, fakeMembers, memberCount);
    const stable = await phase(agent, queryDns, PHASE_MS);
    const busy = await phase(
      agent,
      (step) => {
        // Step by a large prime to spread the updates across all services.
        announce(fakeMembers, { index: (step * 7_919) % memberCount, memberCount }, "warning");
        return queryDns();
      },
      PHASE_MS,
    );
    const [, listing] = await Promise.all([list(), phase(agent, queryDns, 1_000)]);
    const beforeMs = cpuMs(agent.pid);
    for (let count = 0; count < LIST_COUNT; count += 1) await list();
    const listMs = (cpuMs(agent.pid) - beforeMs) / LIST_COUNT;
    const uiTimesMs = await measureUiProcess(agent, (state) =>
      announce(fakeMembers, { index: 0, memberCount }, state),
    );
    const times = [
      summarize(busy.waitsMs).median,
      listMs,
      Math.max(...listing.waitsMs),
      ...uiTimesMs,
    ];
    return [stable.share, busy.share, ...times.map((ms) => `${ms.toFixed(ms < 10 ? 1 : 0)} ms`)];
  } finally {
    fakeMembers.close();
    await agent.kill();
  }
}

/**
 * Starts a separate `serf ui` process and returns two medians in milliseconds: the latency of a
 * request for one service, and the time for a health change to wake a Consul blocking query.
 */
async function measureUiProcess(
  agent: AgentProcess,
  change: (state: string) => void,
): Promise<readonly number[]> {
  const [httpPort, consulPort] = [await freePort(), await freePort()];
  const flags = [`-http-addr=127.0.0.1:${httpPort}`, `-consul-addr=127.0.0.1:${consulPort}`];
  agent.companions.push(RunningProgram.serf(program, ["ui", `-rpc-addr=${agent.rpc}`, ...flags]));
  await delay(SETTLE_MS);
  const small = `http://127.0.0.1:${httpPort}/v1/services/service-7?usable=true`;
  const health = `http://127.0.0.1:${consulPort}/v1/health/service/service-0`;
  const [requestsMs, changesMs]: [number[], number[]] = [[], []];
  for (let count = 0; count < REGISTRATION_COUNT; count += 1) {
    const before = await fetch(health);
    await before.arrayBuffer();
    const blocked = fetch(`${health}?index=${before.headers.get("x-consul-index")}&wait=10s`);
    await delay(300);
    requestsMs.push(await timed(async () => (await fetch(small)).arrayBuffer()));
    await delay(100);
    change(count % 2 === 0 ? "critical" : "passing");
    changesMs.push(await timed(async () => (await blocked).arrayBuffer()));
  }
  return [requestsMs, changesMs].map((each) => summarize(each).median);
}

/**
 * Measures the time from registration until an instance appears in DNS, and returns a sentence for
 * the report. The instances have no health check, so they pass immediately.
 */
async function registrationText(): Promise<string> {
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

function announce(
  fakeMembers: FakeMembers,
  { index, memberCount }: { readonly index: number; readonly memberCount: number },
  state: string,
): void {
  const first = (index % (memberCount / INSTANCES_PER_SERVICE)) * SERVICES_PER_MEMBER;
  const tags = Array.from({ length: SERVICES_PER_MEMBER }, (_, offset) => {
    return [`service.service-${first + offset}`, `${8_000 + offset}:${state}`] as const;
  });
  const name = `ip-10-0-${index >> 8}-${index & 255}.eu-west-1.compute.internal`;
  fakeMembers.announce(name, Object.fromEntries(tags));
}

async function populateCluster(
  agent: AgentProcess,
  fakeMembers: FakeMembers,
  memberCount: number,
): Promise<void> {
  for (let index = 0; index < memberCount; index += 1) {
    announce(fakeMembers, { index, memberCount }, "passing");
    if (index % 10 === 0) await delay(20);
  }
  await delay(SETTLE_MS);
  await using client = await connectRpc({ address: agent.rpc });
  const aliveCount = (await client.members()).filter(({ status }) => status === "alive").length;
  if (aliveCount <= memberCount) throw new Error(`only ${aliveCount} members are alive`);
}

/**
 * Calls `step` at a fixed rate for `durationMs`, without waiting for earlier calls (open-loop
 * load). Returns the latency of each call and the agent's CPU usage.
 */
async function phase(
  agent: AgentProcess,
  step: (count: number) => Promise<number>,
  durationMs: number,
) {
  const [startMs, startCpuMs] = [performance.now(), cpuMs(agent.pid)];
  const steps = Array.from({ length: (durationMs * PER_SECOND) / 1_000 }, async (_, count) => {
    await delay((count * 1_000) / PER_SECOND);
    return step(count);
  });
  const waitsMs = await Promise.all(steps);
  const share = (cpuMs(agent.pid) - startCpuMs) / (performance.now() - startMs);
  return { waitsMs, share: `${(100 * share).toFixed(0)} %` };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}
