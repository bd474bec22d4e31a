/**
 * A worker that counts the requests for its share of the keys.
 *
 * Usage: worker.ts NAME BIND [JOIN]. Type a key to see whose it is.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { startSerf } from "@x/serf/node";
import { serviceTags, startDrain } from "@x/serf/services";
import { followShards } from "@x/shards";

const [name = "worker-1", bind = "127.0.0.1:7946", ...join] = process.argv.slice(2);
const serf = await startSerf({ name, bind, join });

// It answers for any key: for a moment, a router may know of a change that this worker has not heard of.
const counts = new Map<string, number>();
const server = createServer((request, response) => {
  const key = request.url?.slice(1) ?? "";
  const count = (counts.get(key) ?? 0) + 1;
  counts.set(key, count);
  response.end(`${JSON.stringify({ key, count, worker: name })}\n`);
});
await once(server.listen(0, serf.localMember.endpoint.address), "listening");

// Only now does it get keys.
const { port } = server.address() as AddressInfo;
const service = serviceTags([{ name: "worker", port, check: "passing" }]);
await serf.updateTags({ set: { role: "worker", ...service } });
const shards = followShards(serf, { service: "worker" });

async function stop(): Promise<void> {
  await serf.updateTags(startDrain({ reason: "stopping" }));
  await setTimeout(1_000); // the longest that `followShards` waits for more changes
  await once(server.close(), "close");
  await serf.leave();
  await serf.close();
  process.exit(0);
}
let stopping: Promise<void> | undefined;
for (const signal of ["SIGTERM", "SIGINT"]) process.once(signal, () => void (stopping ??= stop()));

async function showOwners(): Promise<void> {
  let hasInput = false;
  for await (const key of createInterface({ input: process.stdin })) {
    hasInput = true;
    console.log(`${key} belongs to ${shards.owner(key) ?? "nobody"}`);
  }
  if (hasInput) stopping ??= stop();
}
console.log(`${name} is ready`);
void showOwners();

for await (const change of shards.changes()) {
  for (const key of counts.keys()) if (change.after.owner(key) !== name) counts.delete(key);
}
