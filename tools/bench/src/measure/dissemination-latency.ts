/**
 * Measures how long an event, query or tag update takes to reach all members of an idle cluster.
 */
import { BenchCluster } from "../bench-cluster.ts";
import { PROPAGATION_TIMEOUT_MS } from "../metric-definitions.ts";
import { startEventClock } from "./event-latency.ts";
import { wait, type Measurement } from "./measurement.ts";

/** The wait after the cluster has formed, so that gossip about the joins can finish. */
const SETTLE_MS = 5_000;
/** Number of initial samples that are discarded as a warm-up. */
const WARM_UP_COUNT = 2;
/** The gossip interval of the default `lan` profile. */
const ROUND_MS = 200;
const COUNTS = { events: 25, queries: 12, tags: 6 };

export const spread: Measurement = {
  name: "spread",
  runs: 2,
  runSeconds:
    3 * (2 + SETTLE_MS / 1_000) +
    estimateSeconds(COUNTS.events + COUNTS.queries + COUNTS.tags, 0.4),
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: 16 }, async (cluster) => {
      await wait(scaled(SETTLE_MS));
      return {
        event: await oneByOne(scaled(COUNTS.events), await startEventClock(cluster)),
        query: await oneByOne(scaled(COUNTS.queries), (index) => queryMs(cluster, index)),
        tags: await oneByOne(scaled(COUNTS.tags), (index) => newTagMs(cluster, index)),
      };
    }),
};

export const spreadOf100: Measurement = {
  name: "spread-100",
  runs: 1,
  runSeconds: 3 * (20 + (2 * SETTLE_MS) / 1_000) + estimateSeconds(COUNTS.events, 0.7),
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: scaled(100) }, async (cluster) => {
      await wait(scaled(2 * SETTLE_MS));
      return {
        "event-of-100": await oneByOne(scaled(COUNTS.events), await startEventClock(cluster)),
      };
    }),
};

/**
 * Estimates how many seconds it takes to collect `count` samples from all three programs.
 *
 * @param combinedLatencyS - the sum of their expected latencies, in seconds.
 */
function estimateSeconds(count: number, combinedLatencyS: number): number {
  return (count + 3 * WARM_UP_COUNT) * (combinedLatencyS + (4.5 * ROUND_MS) / 1_000);
}

async function oneByOne(
  count: number,
  time: (index: number) => Promise<number>,
): Promise<number[]> {
  const times: number[] = [];
  for (let index = 0; index < WARM_UP_COUNT + count; index += 1) {
    // Space out the samples, with jitter so that each starts at a random point in a gossip round.
    await wait(ROUND_MS * (1 + Math.random()));
    times.push(await time(index));
  }
  return times.slice(WARM_UP_COUNT);
}

async function queryMs(cluster: BenchCluster, index: number): Promise<number> {
  const { client } = cluster.memberAt(index);
  const startMs = performance.now();
  const stop = new AbortController();
  const request = { name: "bench", ack: true, timeoutMs: PROPAGATION_TIMEOUT_MS };
  const acked = new Set<string>();
  try {
    for await (const response of client.query(request, { signal: stop.signal })) {
      acked.add(response.from);
      if (acked.size === cluster.members.length) return performance.now() - startMs;
    }
  } finally {
    stop.abort();
  }
  return PROPAGATION_TIMEOUT_MS;
}

/**
 * Measures the time until a tag update has reached every member. It watches the logs rather than
 * member events, because coalescing delays those events.
 */
function newTagMs(cluster: BenchCluster, index: number): Promise<number> {
  const { agent, client } = cluster.memberAt(index);
  const logLine = new RegExp(`EventMemberUpdate: ${agent.node}\\s`);
  return cluster.untilLogged(logLine, cluster.members.length, PROPAGATION_TIMEOUT_MS, () =>
    client.updateTags({ set: { round: String(index) } }),
  );
}
