/**
 * The work that is measured in a large cluster. `docs/internals/benchmarks/gateway.md` describes
 * the method.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { until } from "@x/test-support";
import { RunningProgram } from "@x/test-support/running-program";
import { temporaryFolder } from "../install-package.ts";
import { cpuMs } from "../resource-usage.ts";
import { root } from "../update-docs.ts";
import { indexesBelow, INSTANCE_COUNT } from "./cluster-shape.ts";
import type { Gossip, Subject } from "./subjects.ts";

/** Samples by the title of their table row. Empty if the subject does not do this work. */
type Samples = Readonly<Record<string, number>>;
type Workload = (subject: Subject, round: number) => Promise<Samples>;

/** A different 30 % of the members fail in each round, so that none of them counts as flapping. */
export const ROUND_COUNT = 3;
const REPEAT_MS = 1_000;
const WATCH_MS = 2_000;
const CHANGE_INTERVAL_MS = 50;

export const workloads: readonly Workload[] = [dns, render, listings, watch, massFailure];

/** Waits until a process has used less than a fifth of a core for 100 ms. */
export async function untilQuiet(pid: number): Promise<void> {
  await until("the process is idle", async () => (await cpuOf(pid, () => delay(100))) < 20);
}

async function dns(subject: Subject): Promise<Samples> {
  const { discovery, pid } = subject;
  if (discovery === undefined) return {};
  // Node's resolver would retry a truncated answer over TCP.
  await using socket = createSocket("udp4");
  const query = async (service: string): Promise<void> => {
    socket.send(srvQuery(service), Number(discovery.dns.split(":")[1]), "127.0.0.1");
    const [response] = (await once(socket, "message")) as [Buffer];
    if (response.readUInt16BE(6) === 0) throw new Error(`no SRV records for ${service}`);
  };
  return {
    [`DNS answer, ${INSTANCE_COUNT} instances (CPU ms)`]: await cpuPerCall(pid, () => query("web")),
    "DNS answer, a service on every member (CPU ms)": await cpuPerCall(pid, () => query("node")),
    "A change of that service and the next answer (CPU ms)": await cpuPerCall(
      pid,
      async (count) => {
        await subject.toggle(INSTANCE_COUNT + count);
        await delay(CHANGE_INTERVAL_MS);
        await query("node");
      },
    ),
  };
}

/** Encodes a query with one question, of type SRV and class IN. Source: RFC 1035 §4.1. */
function srvQuery(service: string): Buffer {
  const labels = [service, "service", "serf", ""];
  const name = labels.flatMap((label) => [label.length, ...Buffer.from(label)]);
  return Buffer.of(0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...name, 0, 33, 0, 1);
}

async function render(subject: Subject, round: number): Promise<Samples> {
  if (subject.gossip === undefined || subject.http === undefined) return {};
  const { program, rpc } = subject.gossip.agent;
  const file = join(temporaryFolder(), "haproxy.cfg");
  const template = `-template=${root}examples/recipes/haproxy/haproxy.cfg.liquid:${file}`;
  const renderer = RunningProgram.serf(program, ["render", `-rpc-addr=${rpc}`, template]);
  await until("the template is rendered", () => existsSync(file));
  await untilQuiet(renderer.pid);
  const updateMs = await cpuPerCall(renderer.pid, async () => {
    const before = readFileSync(file, "utf8");
    await subject.toggle(round);
    await until("the file is updated", () => readFileSync(file, "utf8") !== before);
  });
  await renderer.kill();
  return { [`\`serf render\`: an update of ${INSTANCE_COUNT} instances (CPU ms)`]: updateMs };
}

async function listings({ gossip, http }: Subject): Promise<Samples> {
  if (gossip === undefined || http === undefined) return {};
  const { agent } = gossip;
  const get = (path: string) => longestAckMs(gossip, download(`http://${http}/v1/${path}`));
  const run = (...args: string[]) =>
    timed(async () => {
      const { exitCode, stderr } = await agent.command(agent.program, args);
      if (exitCode !== 0) throw new Error(stderr);
    });
  return {
    "`/v1/prometheus-targets`: longest ack delay (ms)": await get(
      "prometheus-targets?service=node",
    ),
    "`/v1/services`: longest ack delay (ms)": await get("services"),
    "`serf services` (ms)": await run("services"),
    "`serf services NAME` (ms)": await run("services", "cache-9"),
  };
}

async function watch(subject: Subject): Promise<Samples> {
  const { discovery, pid } = subject;
  if (discovery === undefined) return {};
  let [index, changeCount] = ["0", 0];
  const change = (): void => void subject.toggle(INSTANCE_COUNT + ((changeCount += 1) % 100));
  const timer = setInterval(change, CHANGE_INTERVAL_MS);
  const poll = async (): Promise<void> => {
    const headers = await download(`http://${discovery.consul}/v1/health/state/any?index=${index}`);
    index = headers.get("x-consul-index") ?? "";
  };
  await poll();
  await poll();
  const startMs = performance.now();
  const usedMs = await cpuOf(pid, () => repeat(WATCH_MS, poll));
  clearInterval(timer);
  return {
    "One watcher of all health checks (% of a core)":
      (100 * usedMs) / (performance.now() - startMs),
  };
}

async function massFailure({ gossip, memberCount, pid }: Subject, round: number): Promise<Samples> {
  if (gossip === undefined) return {};
  // Spare every tenth member, including the first, which reports the failures.
  const victims = indexesBelow(memberCount).filter((at) => Math.ceil((at % 10) / 3) === round + 1);
  const used = cpuOf(pid, async () => {
    await gossip.members.announce(victims, "suspect");
    await gossip.change(victims, "dead");
    await untilQuiet(pid);
  });
  const [usedMs, ackMs] = await Promise.all([used, longestAckMs(gossip, used)]);
  await gossip.change(victims, "passing");
  return {
    "30 % of the members fail (CPU ms)": usedMs,
    "30 % of the members fail: longest ack delay (ms)": ackMs,
  };
}

async function download(url: string): Promise<Headers> {
  const { body, headers, ok, status } = await fetch(url, {
    headers: { "accept-encoding": "identity" },
  });
  if (!ok) throw new Error(`${url}: status ${status}`);
  await body?.pipeTo(new WritableStream());
  return headers;
}

/** Pings the agent every 10 ms until `work` is done. */
async function longestAckMs({ members }: Gossip, work: Promise<unknown>): Promise<number> {
  const done = work.then(() => true);
  let longestMs = 0;
  do longestMs = Math.max(longestMs, await timed(() => members.ping()));
  while (!(await Promise.race([done, delay(10, false)])));
  return longestMs;
}

/** Returns the mean CPU time of repeated calls, after one call as a warm-up. */
async function cpuPerCall(pid: number, call: (count: number) => Promise<unknown>): Promise<number> {
  let count = 0;
  await call(count);
  return (await cpuOf(pid, () => repeat(REPEAT_MS, () => call((count += 1))))) / count;
}

async function repeat(durationMs: number, call: () => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs) await call();
}

async function cpuOf(pid: number, work: () => Promise<unknown>): Promise<number> {
  const beforeMs = cpuMs(pid);
  await work();
  return cpuMs(pid) - beforeMs;
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}
