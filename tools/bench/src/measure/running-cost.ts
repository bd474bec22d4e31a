/** Measures per-member CPU time, traffic, memory and event latency, when idle and under load. */
import { randomBytes } from "node:crypto";
import { BenchCluster } from "../bench-cluster.ts";
import { cpuMs, networkCounters, privateMib, residentMib } from "../resource-usage.ts";
import type { Subject } from "../results.ts";
import { PAYLOAD_BYTES, sendEvent, startEventClock } from "./event-latency.ts";
import { wait, type Measurement } from "./measurement.ts";

const SUBJECTS: readonly Subject[] = ["ours", "one-file", "reference"];
const MEMBER_COUNT = 16;
/**
 * The length of each window in which resource usage is measured. It equals the push/pull interval,
 * so that each window includes one push/pull per member.
 */
const WINDOW_MS = 30_000;
const WINDOW_COUNT = 3;
/** How long the cluster handles 10 events per second before it is measured, for JIT warm-up. */
const WARM_UP_MS = 300_000;
/** The clusters run concurrently, but are measured under load in alternate slots of this length. */
const SLOT_MS = WINDOW_MS + 2_000;
/**
 * The wait for the other clusters to finish a phase. It also covers the minute after an event in
 * which our agents send digests.
 */
const SETTLE_MS = (SUBJECTS.length - 1) * SLOT_MS;
/** How long event latency is measured at each event rate. */
const TIMED_MS = 6_000;
/** Long enough at 10 events per second to fill the buffer of 512 events that a push/pull carries. */
const FILL_MS = 60_000;

export const runningCost: Measurement = {
  name: "running-cost",
  runs: 1,
  runSeconds: (WARM_UP_MS + 2 * SETTLE_MS + (5 * WINDOW_COUNT + 2) * SLOT_MS) / 1_000,
  subjects: SUBJECTS,
  isConcurrent: true,
  measure: ({ program, scaled, subject }) =>
    BenchCluster.during({ program, memberCount: MEMBER_COUNT }, async (cluster) => {
      let eventCount = 0;
      const send = (perSecond: number, durationMs = WINDOW_MS): Promise<unknown> =>
        callAtFixedRate(perSecond, scaled(durationMs), (index) =>
          sendEvent(cluster, index, `event-${(eventCount += 1)}`),
        );
      const untilOwnSlot = (): Promise<void> => {
        const slotMs = scaled(SLOT_MS);
        const cycleMs = SUBJECTS.length * slotMs;
        return wait(cycleMs - ((Date.now() + SUBJECTS.indexOf(subject) * slotMs) % cycleMs));
      };
      const windows = async (during: () => Promise<unknown>, before?: () => Promise<void>) => {
        const costs = [];
        while (costs.length < WINDOW_COUNT) {
          await before?.();
          costs.push(await costOf(cluster, during));
        }
        return costs;
      };
      await send(10, WARM_UP_MS);
      const memory = cluster.members.map(({ agent }) => residentMib(agent.pid));
      const privateMemory = cluster.members.map(({ agent }) => privateMib(agent.pid));
      const at10 = await windows(() => send(10), untilOwnSlot);
      await wait(scaled(SETTLE_MS));
      const atRest = await windows(() => wait(scaled(WINDOW_MS)));
      const at1 = await windows(() => send(1));
      await wait(scaled(SETTLE_MS));
      // Subscribe after measuring resource usage, because event streams add load to the agents.
      const timeEvent = await startEventClock(cluster);
      await untilOwnSlot();
      return {
        "cpu-at-rest": atRest.map((cost) => cost.cpuMs),
        "cpu-at-10": at10.map((cost) => cost.cpuMs),
        "memory-at-10": memory,
        "private-memory-at-10": privateMemory,
        "datagrams-at-rest": atRest.map((cost) => cost.datagrams),
        "datagrams-at-1": at1.map((cost) => cost.datagrams),
        "datagrams-at-10": at10.map((cost) => cost.datagrams),
        "bytes-at-10": at10.map((cost) => cost.octets / 1_000),
        "event-at-10": await callAtFixedRate(10, scaled(TIMED_MS), timeEvent),
        "event-at-50": await callAtFixedRate(50, scaled(TIMED_MS), timeEvent),
      };
    }),
};

/** Measures the traffic for incompressible payloads, in clusters that carry no other events. */
export const randomTraffic: Measurement = {
  name: "random-traffic",
  runs: 1,
  runSeconds: 10 + (FILL_MS + WINDOW_COUNT * WINDOW_MS) / 1_000,
  subjects: SUBJECTS,
  isConcurrent: true,
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: MEMBER_COUNT }, async (cluster) => {
      let eventCount = 0;
      const send = (durationMs: number): Promise<unknown> =>
        callAtFixedRate(10, scaled(durationMs), (index) =>
          sendEvent(cluster, index, `event-${(eventCount += 1)}`, randomBytes(PAYLOAD_BYTES)),
        );
      await send(FILL_MS);
      const costs = [];
      while (costs.length < WINDOW_COUNT) costs.push(await costOf(cluster, () => send(WINDOW_MS)));
      return { "random-bytes-at-10": costs.map((cost) => cost.octets / 1_000) };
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
