import { once } from "node:events";
import { startSerf } from "@x/serf/node";
import { followShards } from "@x/shards";

const shutdown = new AbortController();
const stopping = once(shutdown.signal, "abort");
for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => shutdown.abort());

const [name, bind, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({ name, bind, retryJoin, tags: { role: "worker" } });
const shards = followShards(serf, { tags: { role: "worker" } });

function writeReport(signal) {
  console.log(`${name} writes the report`);
  signal.addEventListener("abort", () => console.log(`${name} stops writing it`));
}
const reporting = shards.whileOwner("nightly-report", writeReport, { signal: shutdown.signal });

const greet = shards.query("greet", { parseQuestion: String });
void greet.answer((key, greeting) => `${greeting}, ${key} belongs to ${name}`);
await Promise.race([serf.ready, stopping]);
if (serf.isReady) console.log(await greet.ask("user:42", "hello"));

await reporting;
await serf.leave();
await serf.close();
