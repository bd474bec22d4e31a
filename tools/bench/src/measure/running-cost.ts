/** Measures per-member CPU time, traffic, memory and event latency, when idle and under load. */
import { BenchCluster } from "../bench-cluster.ts";
import { cpuMs, networkCounters, residentMib } from "../resource-usage.ts";
import { sendEvent, startEventClock } from "./event-latency.ts";
import { wait, type Measurement } from "./measurement.ts";

const MEMBER_COUNT = 16;
/**
 * The length of each window in which resource usage is measured. It equals the push/pull interval,
 * so that each window includes one push/pull per member.
 */
const WINDOW_MS = 30_000;
/**
 * The wait before the first measurement. It spans two push/pull intervals, because HashiCorp Serf
 * can take that long to start its periodic push/pulls.
 */
const SETTLE_MS = 2 * WINDOW_MS;
/** How long event latency is measured at each event rate. */
const TIMED_MS = 6_000;

export const runningCost: Measurement = {
  name: "running-cost",
  runs: 2,
  runSeconds: 2 * (6 + (SETTLE_MS + 3 * WINDOW_MS + 2 * TIMED_MS) / 1_000),
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: MEMBER_COUNT }, async (cluster) => {
      const windowMs = scaled(WINDOW_MS);
      const sending = (perSecond: number): Promise<unknown> =>
        callAtFixedRate(perSecond, windowMs, (index) =>
          sendEvent(cluster, index, `at-${perSecond}-${index}`),
        );
      await wait(scaled(SETTLE_MS));
      const atRest = await costOf(cluster, () => wait(windowMs));
      const at1 = await costOf(cluster, () => sending(1));
      const at10 = await costOf(cluster, () => sending(10));
      const memory = cluster.members.map(({ agent }) => residentMib(agent.pid));
      // Subscribe after measuring resource usage, because event streams add load to the agents.
      const timeEvent = await startEventClock(cluster);
      return {
        "cpu-at-rest": [atRest.cpuMs],
        "cpu-at-10": [at10.cpuMs],
        "memory-at-10": memory,
        "datagrams-at-rest": [atRest.datagrams],
        "datagrams-at-1": [at1.datagrams],
        "datagrams-at-10": [at10.datagrams],
        "bytes-at-10": [at10.octets / 1_000],
        "event-at-10": await callAtFixedRate(10, scaled(TIMED_MS), timeEvent),
        "event-at-50": await callAtFixedRate(50, scaled(TIMED_MS), timeEvent),
      };
    }),
};

/** Measures resource usage per member per minute while `during` runs. */
async function costOf(
  { members }: BenchCluster,
  during: () => Promise<unknown>,
): Promise<{ readonly cpuMs: number; readonly datagrams: number; readonly octets: number }> {
  const counters = () => ({
    ...networkCounters(),
    cpuMs: members.reduce((sum, { agent }) => sum + cpuMs(agent.pid), 0),
    minutes: performance.now() / 60_000,
  });
  const before = counters();
  await during();
  const after = counters();
  const rate = (name: keyof typeof after): number =>
    (after[name] - before[name]) / (after.minutes - before.minutes) / members.length;
  return { cpuMs: rate("cpuMs"), datagrams: rate("datagrams"), octets: rate("octets") };
}

/** Open-loop load: makes calls at a fixed rate without waiting for earlier calls to finish. */
async function callAtFixedRate<Result>(
  perSecond: number,
  durationMs: number,
  call: (index: number) => Promise<Result>,
): Promise<Result[]> {
  const pauseMs = 1_000 / perSecond;
  const startMs = performance.now();
  const calls: Promise<Result>[] = [];
  for (let index = 0; index * pauseMs < durationMs; index += 1) {
    const pending = call(index);
    // Prevent an unhandled rejection. `Promise.all` below still reports the error.
    pending.catch(() => {});
    calls.push(pending);
    await wait(Math.max(0, startMs + (index + 1) * pauseMs - performance.now()));
  }
  return Promise.all(calls);
}
