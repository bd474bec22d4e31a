/**
 * `npm run bench consul`: compares our agents with Consul on the time that a change takes to wake a
 * blocking query on another member. `--write` updates the table in
 * docs/internals/benchmarks/consul.md.
 *
 * Each cluster has three members. Changes are made on `writer` and watched on `reader`. In the
 * Consul cluster, these two are client agents and the third member is the only server.
 */
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { type ApiResponse, type ConsulApi, ConsulLab, idsIn } from "@x/test-support/consul-api";
import { condaProgram } from "@x/test-support/conda-programs";
import { machine, formatNumber, table, today, writeBlocks } from "./update-docs.ts";
import { requireIdleMachine } from "./run-conditions.ts";
import { summarize } from "./statistics.ts";

const { values: options } = parseArgs({
  options: {
    rounds: { type: "string", default: "30" },
    write: { type: "boolean", default: false },
  },
});

const NODES = ["server", "writer", "reader"];
/**
 * The pause before each timed change. It lets the blocking query reach the agent and start waiting,
 * and lets gossip about the previous change finish.
 */
const SETTLE_MS = 300;
const [SERVICE_COUNT, READERS_EACH] = [100, 10];

interface Cluster {
  readonly writer: ConsulApi;
  readonly reader: ConsulApi;
}

function register({ writer }: Cluster, name: string): Promise<void> {
  const service = { Name: name, Port: 80, Tags: ["v1"], Check: { TTL: "1h", Status: "passing" } };
  return writer.put("agent/service/register", service);
}

/** Repeats a blocking query until the service has `count` passing instances. */
async function readUntil(api: ConsulApi, service: string, count: number): Promise<ApiResponse> {
  for (let index = 0; ;) {
    const response = await api.get(`health/service/${service}?passing&index=${index}&wait=30s`);
    if (idsIn(response).length === count) return response;
    index = response.index;
  }
}

async function timeUntil(reading: Promise<unknown>, change: () => Promise<void>): Promise<number> {
  await delay(SETTLE_MS);
  const startMs = performance.now();
  const [endMs] = await Promise.all([reading.then(() => performance.now()), change()]);
  return endMs - startMs;
}

/**
 * Measures how long a registration, and then a failed check, take to wake a blocking query. Pass a
 * new service `name` each time, because repeated changes to one service trigger flap damping.
 */
async function round(cluster: Cluster, name: string): Promise<readonly number[]> {
  const { writer, reader } = cluster;
  const times = [
    await timeUntil(readUntil(reader, name, 1), () => register(cluster, name)),
    await timeUntil(readUntil(reader, name, 0), () =>
      writer.put(`agent/check/fail/service:${name}`),
    ),
  ];
  await writer.put(`agent/service/deregister/${name}`);
  return times;
}

/**
 * Opens blocking queries on many services, changes one service, and counts how many of the queries
 * return within a second.
 */
async function wokenCount(cluster: Cluster): Promise<number> {
  const names = Array.from({ length: SERVICE_COUNT }, (_, number) => `service-${number}`);
  for (const name of names) await register(cluster, name);
  await readUntil(cluster.reader, names.at(-1) ?? "", 1);
  await delay(1_000);
  let count = 0;
  for (const name of names) {
    const { index } = await readUntil(cluster.reader, name, 1);
    for (let each = 0; each < READERS_EACH; each += 1) {
      // Ignore errors, because queries that are still blocked fail when the agent shuts down.
      const path = `health/service/${name}?passing&index=${index}`;
      cluster.reader.get(path).then(
        () => (count += 1),
        () => {},
      );
    }
  }
  await delay(1_000);
  await cluster.writer.put("agent/check/fail/service:service-0");
  await delay(1_000);
  return count;
}

const consul = condaProgram("consul");
if (consul === undefined) process.exit(1);
if (options.write) await requireIdleMachine();
const lab = new ConsulLab();
try {
  const apis = [
    (await lab.startOurs(NODES)).map(({ api }) => api),
    await lab.startConsul(consul, NODES),
  ];
  const clusters = apis.map(([, writer, reader]) => ({ writer, reader }) as Cluster);
  const times = clusters.map((): (readonly number[])[] => []);
  for (let number = 0; number < Number(options.rounds); number += 1) {
    for (const [side, cluster] of clusters.entries()) {
      times[side]?.push(await round(cluster, `web-${number}`));
    }
  }
  const woken: number[] = [];
  for (const cluster of clusters) woken.push(await wokenCount(cluster));
  const rows = ["a registration", "a TTL check fails"].map((change, column) => {
    const sides = times.map((rounds) => summarize(rounds.flatMap((each) => each[column] ?? [])));
    const [ours = 0, theirs = 0] = sides.map(({ median }) => median);
    return [
      `Watch latency after ${change}`,
      ...sides.map(
        ({ median, min, max }) =>
          `${formatNumber(median)} ms (${formatNumber(min)} to ${formatNumber(max)})`,
      ),
      formatNumber(ours / theirs),
    ];
  });
  const text = table([
    ["", "ours", "Consul", "ours / Consul"],
    ...rows,
    ["Watchers woken by one change (1,000 watchers, 100 services)", ...woken.map(String), ""],
  ]);
  const source = `Medians of ${options.rounds} rounds, with the range in brackets. Measured on ${today()} on ${machine()}, with Consul 1.7.3.`;
  console.log(`${text}\n\n${source}`);
  if (options.write)
    await writeBlocks("docs/internals/benchmarks/consul.md", { consul: `${text}\n\n${source}` });
} finally {
  await lab.close();
}
