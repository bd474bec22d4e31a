import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";
import { followShards } from "@x/shards";

const [name, bind, port, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({ name, bind, retryJoin });
const take = followShards(serf, { service: "limiter" }).query("take");

const counts = new Map();
setInterval(() => counts.clear(), 60_000).unref();
void take.answer((key) => {
  counts.set(key, (counts.get(key) ?? 0) + 1);
  return { count: counts.get(key), owner: name };
});

const server = createServer((request, response) => {
  take.ask(request.url).then(
    (taken) => response.writeHead(taken.count > 100 ? 429 : 200).end(JSON.stringify(taken)),
    (error) => response.writeHead(503).end(error.message),
  );
}).listen(Number(port), serf.localMember.endpoint.address);
const stop = await announceService(serf, { name: "limiter", server });
for (const signal of ["SIGTERM", "SIGINT"]) {
  process.on(signal, () => void stop().then(() => process.exit()));
}
