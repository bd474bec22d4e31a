// A sharded rate limiter with a singleton job, for the Deployment in limiter.yaml.
import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";
import { followShards } from "@x/shards";

const { POD_NAME, POD_NAMESPACE, POD_IP } = process.env;
const serf = await startSerf({
  name: POD_NAME,
  advertise: `[${POD_IP}]:7946`,
  retryJoin: `limiter-gossip.${POD_NAMESPACE}.svc`,
  // A pod that cannot join its peers never becomes ready, so it owns no keys and stops a rollout.
  readyTimeoutMs: Infinity,
  keyringPath: "/etc/limiter/keyring",
  swim: { label: `limiter.${POD_NAMESPACE}` },
  log: console,
});
const shards = followShards(serf, { service: "limiter" });

const counts = new Map();
setInterval(() => counts.clear(), 60_000);
const take = shards.query("take");
void take.answer((key) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key));

void shards.whileOwner("report", (signal) => {
  console.log(`job started at ${Date.now()}`);
  const timer = setInterval(() => console.log(`${serf.members.length} members`), 10_000);
  signal.addEventListener("abort", () => {
    clearInterval(timer);
    console.log(`job stopped at ${Date.now()}`);
  });
});

const server = createServer(({ url }, response) => {
  if (url === "/readyz") {
    response.writeHead(serf.isReady ? 200 : 503).end();
    return;
  }
  take.ask(url).then(
    (count) => response.writeHead(count > 100 ? 429 : 200).end(`${count}\n`),
    (error) => response.writeHead(503).end(`${error.message}\n`),
  );
}).listen(8080);

// Kubernetes still routes new connections to a pod for a moment after it has sent SIGTERM.
const stop = await announceService(serf, { name: "limiter", server, drainMs: 5_000 });
for (const signal of ["SIGTERM", "SIGINT"]) {
  process.on(signal, () => void stop().then(() => process.exit()));
}
