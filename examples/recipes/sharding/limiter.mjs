import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";
import { followShards } from "@x/shards";

const WINDOW_MS = Number(process.env.WINDOW_MS ?? 60_000);
const [name, bind, port, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({ name, bind, retryJoin });
const shards = followShards(serf, { service: "limiter" });

// A key's counter has one count for each process that has owned the key during this window.
const self = randomUUID();
let state = {};
function current() {
  const window = Math.floor(Date.now() / WINDOW_MS);
  return state.window === window ? state : (state = { window, counters: new Map() });
}

const take = shards.query("take");
void take.answer((key) => {
  const { counters } = current();
  const counter = counters.get(key) ?? {};
  counters.set(key, Object.assign(counter, { [self]: (counter[self] ?? 0) + 1 }));
  return { count: Object.values(counter).reduce((sum, each) => sum + each), owner: name };
});

// Keeping the higher of two counts makes a late or repeated handover harmless.
const merge = shards.query("merge");
void merge.answer((key, sent) => {
  const { window, counters } = current();
  if (sent.window !== window) return;
  const counter = counters.get(key) ?? {};
  for (const [id, count] of Object.entries(sent.counter)) {
    counter[id] = Math.max(counter[id] ?? 0, count);
  }
  counters.set(key, counter);
});

async function handOver() {
  const { window, counters } = current();
  const moved = [...counters].filter(([key]) => shards.owner(key) && !shards.isMine(key));
  while (moved.length > 0) {
    const batch = moved.splice(0, 500).map(([key, counter]) => merge.ask(key, { window, counter }));
    await Promise.all(batch).catch((error) => console.error(`handover: ${error.message}`));
  }
}

const server = createServer((request, response) => {
  take.ask(request.url).then(
    (taken) => response.writeHead(taken.count > 100 ? 429 : 200).end(JSON.stringify(taken)),
    (error) => response.writeHead(503).end(error.message),
  );
}).listen(Number(port), serf.localMember.endpoint.address);
const changes = shards.changes();
const stop = await announceService(serf, { name: "limiter", server, onDrained: handOver });
for (const signal of ["SIGTERM", "SIGINT"]) {
  process.on(signal, () => void stop().then(() => process.exit()));
}
for await (const _ of changes) await handOver();
