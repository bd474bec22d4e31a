/** Measures the throughput of `serviceClient` and `BalancedPool` relative to bare `fetch`. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { Catalogue } from "@x/services";
import { serviceClient } from "@x/services/node";
import { followedServices } from "@x/services/node/internal";
import { BalancedPool } from "undici";

const CONCURRENCY = 32;
const ROUND_COUNT = 21;
const WARM_UP_ROUNDS = 3;
const TURN_MS = 400;
const TIMEOUT_MS = 10_000;

type Send = () => Promise<{ text(): Promise<string> }>;

/** Returns each client's throughput divided by that of bare `fetch`, with one ratio per round. */
export async function throughputRatios(instanceCount: number): Promise<Map<string, number[]>> {
  const server = fork(join(import.meta.dirname, "many-ports.mjs"), [String(instanceCount)], {
    execArgv: [],
  });
  const [ports] = (await once(server, "message")) as [number[]];
  const origins = ports.map((port) => `http://127.0.0.1:${port}`);
  const randomUrl = (): string => `${origins[Math.floor(Math.random() * origins.length)]}/`;
  const stock = serviceClient(listing(ports), "stock");
  const pool = new BalancedPool(origins);
  const clients = Object.entries<Send>({
    bare: () => fetch(randomUrl()),
    "`serviceClient`": () => stock.fetch("/"),
    "`serviceClient` with a timeout": () => stock.fetch("/", { attemptTimeoutMs: TIMEOUT_MS }),
    "Bare `fetch` with a timeout"() {
      const controller = new AbortController();
      const timer = setTimeout(() => controller.abort(), TIMEOUT_MS);
      return fetch(randomUrl(), { signal: controller.signal }).finally(() => clearTimeout(timer));
    },
    "`BalancedPool.request`": async () => (await pool.request({ method: "GET", path: "/" })).body,
  });
  const ratios = new Map<string, number[]>(clients.slice(1).map(([name]) => [name, []]));
  for (let round = -WARM_UP_ROUNDS; round < ROUND_COUNT; round += 1) {
    const rates = new Map<string, number>();
    for (const [name, send] of shuffled(clients)) rates.set(name, await rateOf(send));
    if (round < 0) continue;
    for (const [name, values] of ratios)
      values.push(Number(rates.get(name)) / Number(rates.get("bare")));
  }
  await pool.close();
  server.disconnect();
  return ratios;
}

/**
 * Returns the items in random order. A client is slowed by the collection of garbage that the
 * previous client left, so a fixed order would bias the results.
 */
function shuffled<Item>(items: readonly Item[]): Item[] {
  const keyed = items.map((item) => ({ item, key: Math.random() }));
  return keyed.sort((left, right) => left.key - right.key).map(({ item }) => item);
}

async function rateOf(send: Send): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const work = async (): Promise<void> => {
    for (; performance.now() - startMs < TURN_MS; count += 1) await (await send()).text();
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  return count / (performance.now() - startMs);
}

function listing(ports: readonly number[]) {
  const catalogue = new Catalogue({ fetchesDocuments: false });
  const members = ports.map((port) => ({
    name: `stock-${port}`,
    status: "alive",
    address: "127.0.0.1",
    tags: { "service.stock": `${port}:passing` },
  }));
  catalogue.update({ members }, 0);
  return followedServices(catalogue, { rtts: async () => [], close: async () => {} });
}
