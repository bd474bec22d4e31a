/**
 * `npx tsx --conditions=@x/source tools/bench/src/gateway.ts`: measures the requests per second of
 * the gateway, and compares them in the same run with RPC calls to the same agent and with dnsmasq.
 *
 * Needs Debian's `dnsperf` and `dnsmasq-base`; build first.
 */
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { plainList } from "../../../packages/gateway/src/agent/trusted-list.ts";
import { Template } from "../../../packages/gateway/src/templates/template.ts";
import { AgentProcess, freePort } from "../../interop/src/agent-process.ts";
import { ourProgram } from "../../interop/src/programs.ts";
import { memberRequest, RawRpc } from "./measure/raw-rpc.ts";
import { residentMib } from "./process-figures.ts";
import { summarize } from "./statistics.ts";

const rounds = 5;
const calls = 10_000;
const clientCount = 8;
const dnsSeconds = 3;
/** How long an agent rests before it is measured. */
const restMs = 5_000;

const folder = mkdtempSync(join(tmpdir(), "serf-gateway-bench-"));
const program = ourProgram();
const flagsOf = async (): Promise<{ http: number; dns: number; flags: readonly string[] }> => {
  const [http, dns] = [await freePort(), await freePort()];
  return { http, dns, flags: [`-http-addr=127.0.0.1:${http}`, `-dns-addr=127.0.0.1:${dns}`] };
};

/** Prints one line: our values, the others, and the ratio. */
function tell(what: string, ours: readonly number[], others: readonly number[] = []): void {
  const { median } = summarize(ours);
  const other = others.length === 0 ? undefined : summarize(others).median;
  const beside =
    other === undefined ? "" : `, beside ${other.toFixed(1)}: ${(median / other).toFixed(2)} x`;
  console.log(`${what}: ${median.toFixed(1)}${beside}`);
}

/** Answers per second over all connections. Each sends one request at a time. */
async function rateOf(connections: readonly RawRpc[], request: Uint8Array): Promise<number> {
  const [first] = connections;
  if (first === undefined) throw new RangeError("no connection");
  const length = await first.answerBytes(request);
  const requests = Array.from({ length: calls / connections.length }, () => request);
  const startMs = performance.now();
  await Promise.all(connections.map((connection) => connection.rate(requests, length, 1)));
  return (calls * 1_000) / (performance.now() - startMs);
}

async function requestRates(rpcPort: number, httpPort: number): Promise<void> {
  const many = <Value>(open: () => Promise<Value>): Promise<Value[]> =>
    Promise.all(Array.from({ length: clientCount }, open));
  const rpc = await many(() => RawRpc.connect(rpcPort));
  const http = await many(() => RawRpc.open(httpPort));
  const httpRequest = Buffer.from("GET /v1/members/own HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  const rates: [number[], number[]] = [[], []];
  // The first round is not counted, so that all code has run before.
  for (let round = 0; round <= rounds; round += 1) {
    const pair = [
      await rateOf(http, httpRequest),
      await rateOf(rpc, memberRequest("own")),
    ] as const;
    if (round === 0) continue;
    rates[0].push(pair[0]);
    rates[1].push(pair[1]);
  }
  for (const connection of [...rpc, ...http]) connection.close();
  tell("GET /v1/members/NAME per second, beside the RPC call", ...rates);
}

/** Answers per second, measured by `dnsperf`. */
function dnsRate(port: number, questions: string): number {
  const words = ["-s", "127.0.0.1", "-p", String(port), "-d", questions, "-l", String(dnsSeconds)];
  const output = execFileSync("dnsperf", words, { encoding: "utf8" });
  return Number(/Queries per second:\s+([\d.]+)/.exec(output)?.[1]);
}

async function dnsRates(port: number): Promise<void> {
  const questions = join(folder, "questions");
  writeFileSync(questions, "own.node.serf A\n");
  const otherPort = await freePort();
  const dnsmasq = spawn("dnsmasq", [
    "--no-daemon",
    "--conf-file=/dev/null",
    "--no-resolv",
    "--no-hosts",
    "--bind-interfaces",
    "--listen-address=127.0.0.1",
    `--port=${otherPort}`,
    "--host-record=own.node.serf,127.0.0.1",
  ]);
  const rates: [number[], number[]] = [[], []];
  try {
    for (let round = 0; round <= rounds; round += 1) {
      for (const [index, each] of [port, otherPort].entries()) {
        const rate = dnsRate(each, questions);
        if (round > 0) rates[index]?.push(rate);
      }
    }
  } finally {
    dnsmasq.kill();
  }
  tell("DNS answers per second, beside dnsmasq", rates[0], rates[1]);
}

function renderTimes(): void {
  const versions = {
    protocolMin: 1,
    protocolMax: 5,
    protocolCurrent: 5,
    delegateMin: 2,
    delegateMax: 5,
    delegateCurrent: 5,
  };
  const members = Array.from({ length: 1_000 }, (_, index) => ({
    name: `web-${index}`,
    address: `10.0.${index >> 8}.${index & 255}`,
    addressBytes: Uint8Array.of(10, 0, index >> 8, index & 255),
    port: 7946,
    tags: { role: "web", port: "8080", zone: `z${index % 3}` },
    status: "alive",
    versions,
  }));
  const source =
    '{% for m in members %}{% if m.tags.role == "web" and m.status == "alive" %}server {{ m.name }} {{ m.ip }}:{{ m.tags.port }};\n{% endif %}{% endfor %}';
  const template = new Template(source, "bench");
  const times = Array.from({ length: 20 }, () => {
    // As after a change: the members are new objects, but the template is the same.
    const fresh = structuredClone(members);
    const before = process.cpuUsage();
    template.render(plainList(fresh));
    return process.cpuUsage(before).user / 1_000;
  });
  tell("template over 1,000 members, ms on a processor", times);
}

async function idleMemory(): Promise<void> {
  const sizes: [number[], number[]] = [[], []];
  for (let round = 0; round < 3; round += 1) {
    for (const [index, flags] of [(await flagsOf()).flags, []].entries()) {
      const agent = await AgentProcess.start(program, { node: "idle", flags });
      await new Promise((resolve) => setTimeout(resolve, restMs));
      sizes[index]?.push(residentMib(agent.pid));
      await agent.kill();
    }
  }
  tell("idle memory in MiB with the gateway, beside without", sizes[0], sizes[1]);
}

const { http, dns, flags } = await flagsOf();
const agent = await AgentProcess.start(program, { node: "own", flags });
try {
  await requestRates(agent.rpcPort, http);
  await dnsRates(dns);
} finally {
  await agent.kill();
  rmSync(folder, { recursive: true, force: true });
}
renderTimes();
await idleMemory();
