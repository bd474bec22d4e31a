/** Two members shard a key space. When one leaves, the remaining member takes over its keys. */
import { startSerf } from "@x/serf/node";
import { followShards } from "@x/shards";

const tags = { role: "worker" };
const blue = await startSerf({ name: "blue", bind: "127.0.0.1:0", tags });
const join = `127.0.0.1:${blue.localMember.endpoint.port}`;
const green = await startSerf({ name: "green", bind: "127.0.0.1:0", tags, join });

const shards = followShards(green, { tags });
console.log(shards.owner("user:1")); // blue

const changes = shards.changes();
await blue.leave();
for await (const change of changes) if (change.gained("user:1")) break;
console.log(shards.isMine("user:1")); // true

await blue.close();
await green.close();
