/**
 * Measures a cluster in which one member after the other sends an event, ten a second: what they
 * cost, and how soon all members have them.
 *
 * Clients that watch events cost something too, so they come only after the cost was measured.
 */
import type { Program } from "../../../interop/src/programs.ts";
import { allHeard, BenchCluster } from "../bench-cluster.ts";
import { cpuMs, networkCounters } from "../process-figures.ts";
import { patienceMs, wait, type Figures, type Measurement } from "./measurement.ts";

const memberCount = 16;
const pauseMs = 100;
/** The first events run code for the first time. */
const warmUpCount = 100;
/** After four minutes V8 has optimized the busiest code. */
const laterCount = 2_400;
/** As long as the interval of push/pull, so that every member has one. */
const costedCount = 300;
const timedCount = 100;

export const steadyEvents: Measurement = {
  name: "steady-events",
  runs: 3,
  measure: (program, flags) =>
    afterEvents(program, flags, warmUpCount, async (cluster) => {
      const { cpu, datagrams } = await costs(cluster);
      return {
        "datagrams per member-minute at 10 events a second": [datagrams],
        "CPU per member-minute at 10 events a second, ms": cpu,
        "user event to all at 10 events a second, ms": await timesToAll(cluster),
      };
    }),
};

/** The same cost in agents that have run for a while. */
export const laterEvents: Measurement = {
  name: "later-events",
  runs: 1,
  measure: (program, flags) =>
    afterEvents(program, flags, laterCount, async (cluster) => ({
      "CPU per member-minute at 10 events a second, after 4 minutes, ms": (await costs(cluster))
        .cpu,
    })),
};

async function afterEvents(
  program: Program,
  flags: readonly string[],
  count: number,
  measure: (cluster: BenchCluster) => Promise<Figures>,
): Promise<Figures> {
  const cluster = await BenchCluster.start({
    program,
    memberCount,
    flags: ["-log-level=WARN", ...flags],
  });
  try {
    await tell(cluster, count);
    return await measure(cluster);
  } finally {
    await cluster.close();
  }
}

/** Per member and minute. */
async function costs(cluster: BenchCluster): Promise<{ cpu: number[]; datagrams: number }> {
  const pids = cluster.members.map(({ agent }) => agent.pid);
  const cpuBefore = pids.map(cpuMs);
  const { datagrams } = networkCounters();
  const startMs = performance.now();
  await tell(cluster, costedCount);
  const minutes = (performance.now() - startMs) / 60_000;
  return {
    datagrams: (networkCounters().datagrams - datagrams) / memberCount / minutes,
    cpu: pids.map((pid, index) => (cpuMs(pid) - (cpuBefore[index] ?? 0)) / minutes),
  };
}

/** Sends events at a constant rate, however long each call takes. */
async function tell(
  cluster: BenchCluster,
  count: number,
  call: (index: number) => Promise<unknown> = (index) => send(cluster, `steady-${index}`, index),
): Promise<void> {
  const startMs = performance.now();
  const calls: Promise<unknown>[] = [];
  for (let index = 0; index < count; index += 1) {
    calls.push(call(index));
    await wait(startMs + (index + 1) * pauseMs - performance.now());
  }
  await Promise.all(calls);
}

function send(cluster: BenchCluster, name: string, index: number): Promise<void> {
  return cluster.memberAt(index).client.userEvent(name, new Uint8Array(32));
}

async function timesToAll(cluster: BenchCluster): Promise<number[]> {
  const waiting = new Map<string, (member: number) => void>();
  const stop = await cluster.watchEvents("user", (member, event) => {
    if (event.kind === "user") waiting.get(event.name)?.(member);
  });
  const times: number[] = [];
  await tell(cluster, timedCount, async (index) => {
    const name = `timed-${index}`;
    const all = allHeard(memberCount, performance.now(), patienceMs);
    waiting.set(name, all.heard);
    await send(cluster, name, index);
    times.push(await all.last);
  });
  stop();
  return times;
}
