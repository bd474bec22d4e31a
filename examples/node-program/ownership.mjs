import { startSerf } from "@x/serf/node";
import { followShards } from "@x/shards";

const [name, bind, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({ name, bind, retryJoin, tags: { role: "worker" } });
const shards = followShards(serf, { tags: { role: "worker" }, minMembers: 2 });

void shards.whileOwner("nightly-report", (signal) => {
  console.log(`${name} writes the report`);
  signal.addEventListener("abort", () => console.log(`${name} stops writing it`));
});
for await (const change of shards.changes()) {
  console.log(`user:42 belongs to ${shards.owner("user:42")}`);
  if (change.lost("user:42")) console.log("it has moved away from here");
}
