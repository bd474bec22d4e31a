/**
 * `npm run bench gateway`: compares an installed agent's HTTP throughput with RPC and its DNS
 * throughput with dnsmasq, and updates `docs/internals/benchmarks/gateway.md`.
 *
 * Needs Debian's `dnsperf` and `dnsmasq-base`.
 */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { AgentProcess } from "@x/test-support/agent-process";
import { RunningProgram } from "@x/test-support/running-program";
import { installedProgram, temporaryFolder, useNodeDefaults } from "./install-package.ts";
import { wait } from "./measure/measurement.ts";
import { memberRequest, RawRpc } from "./measure/raw-rpc.ts";
import { machine, formatNumber, table, today, writeBlocks } from "./update-docs.ts";
import { residentMib } from "./resource-usage.ts";
import { requireIdleMachine } from "./run-conditions.ts";
import { summarize } from "./statistics.ts";

const ROUND_COUNT = 5;
const CALL_COUNT = 10_000;
const CLIENT_COUNT = 8;
const DNS_SECONDS = 2;
/** Idle time before the agent's memory is measured. */
const IDLE_MS = 5_000;

/**
 * Responses per second of the gateway and of the baseline that it is compared with (dnsmasq or
 * RPC).
 */
type Pair = readonly [gateway: number, other: number];
type Rate = () => number | Promise<number>;

const program = installedProgram();
useNodeDefaults();
await requireIdleMachine();
const queryFile = join(temporaryFolder(), "questions");
writeFileSync(queryFile, "own.node.serf A\n");
const [httpPort, dnsPort] = [await freePort(), await freePort()];
const flags = [`-http-addr=127.0.0.1:${httpPort}`, `-dns-addr=127.0.0.1:${dnsPort}`];
// The first start saves the code cache. Compiling from source would inflate the agent's memory.
await idleMemoryMib(flags);
const moreMib = (await idleMemoryMib(flags)) - (await idleMemoryMib([]));
const agent = await AgentProcess.start(program, { node: "own", flags });
try {
  const rows = [
    ["Responses per second", "Gateway", "Baseline", "Ratio"],
    row("DNS (baseline: dnsmasq)", await dnsRates()),
    row("`GET /v1/members/NAME` (baseline: the same call over RPC)", await requestRates()),
  ];
  const gateway = `${table(rows)}

An idle agent needs ${moreMib.toFixed(0)} MiB more memory with HTTP and DNS than [without them](cluster.md#startup-time-and-memory).

\`npm run bench gateway\` measured this on ${today()} on ${machine()}, using the npm package over loopback. Results are medians of ${ROUND_COUNT} alternating rounds. \`dnsperf\` queries a single A record. HTTP and RPC each use ${CLIENT_COUNT} connections, with one request in flight per connection.`;
  console.log(gateway);
  await writeBlocks("docs/internals/benchmarks/gateway.md", { gateway });
} finally {
  await agent.kill();
}

function row(title: string, [gateway, baseline]: Pair): readonly string[] {
  return [title, formatNumber(gateway), formatNumber(baseline), (gateway / baseline).toFixed(2)];
}

/**
 * Measures the gateway and the baseline in alternation, and returns their median rates. The first
 * round is discarded as a warm-up.
 */
async function interleave(gateway: Rate, baseline: Rate): Promise<Pair> {
  const rounds: Pair[] = [];
  while (rounds.length <= ROUND_COUNT) rounds.push([await gateway(), await baseline()]);
  const median = (index: 0 | 1): number =>
    summarize(rounds.slice(1).map((pair) => pair[index])).median;
  return [median(0), median(1)];
}

async function idleMemoryMib(agentFlags: readonly string[]): Promise<number> {
  const idle = await AgentProcess.start(program, { node: "idle", flags: agentFlags });
  try {
    await wait(IDLE_MS);
    return residentMib(idle.pid);
  } finally {
    await idle.kill();
  }
}

async function requestRates(): Promise<Pair> {
  const many = (open: () => Promise<RawRpc>): Promise<RawRpc[]> =>
    Promise.all(Array.from({ length: CLIENT_COUNT }, open));
  const rpc = await many(() => RawRpc.connect(agent.rpcPort));
  const http = await many(() => RawRpc.open(httpPort));
  const httpRequest = Buffer.from("GET /v1/members/own HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  try {
    return await interleave(
      () => requestRate(http, httpRequest),
      () => requestRate(rpc, memberRequest("own")),
    );
  } finally {
    for (const connection of [...rpc, ...http]) connection.close();
  }
}

/** Measures the total responses per second across all connections. */
async function requestRate(connections: readonly RawRpc[], request: Uint8Array): Promise<number> {
  const [first] = connections;
  if (first === undefined) throw new RangeError("no connection");
  const length = await first.responseBytes(request);
  const requests = Array.from({ length: CALL_COUNT / connections.length }, () => request);
  const startMs = performance.now();
  await Promise.all(connections.map((connection) => connection.rate(requests, length, 1)));
  return (CALL_COUNT * 1_000) / (performance.now() - startMs);
}

async function dnsRates(): Promise<Pair> {
  const dnsmasqPort = await freePort();
  const dnsmasq = new RunningProgram("dnsmasq", [
    "--no-daemon",
    "--conf-file=/dev/null",
    "--no-resolv",
    "--no-hosts",
    "--bind-interfaces",
    "--listen-address=127.0.0.1",
    `--port=${dnsmasqPort}`,
    "--host-record=own.node.serf,127.0.0.1",
  ]);
  try {
    await dnsmasq.sees("started");
    return await interleave(
      () => dnsRate(dnsPort),
      () => dnsRate(dnsmasqPort),
    );
  } finally {
    await dnsmasq.kill();
  }
}

/** Measures DNS responses per second. Throws if any response is an error. */
function dnsRate(port: number): number {
  const args = ["-s", "127.0.0.1", "-p", String(port), "-l", String(DNS_SECONDS)];
  const output = execFileSync("dnsperf", [...args, "-d", queryFile], { encoding: "utf8" });
  const rate = /NOERROR \d+ \(100\.00%\)[^]*Queries per second:\s+([\d.]+)/.exec(output)?.[1];
  if (rate === undefined) throw new Error(`not every answer was an address:\n${output}`);
  return Number(rate);
}
