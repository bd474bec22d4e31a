import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";

const [name, bind, ...retryJoin] = process.argv.slice(2);
const stopping = new Promise((resolve) => process.on("SIGTERM", resolve).on("SIGINT", resolve));
const serf = await startSerf({ name, bind, retryJoin });
await Promise.race([serf.ready, stopping]);
if (!serf.isReady) process.exit();

const server = createServer((request, response) => response.end(`${name}\n`)).listen(0);
const stop = await announceService(serf, { name: "web", server });
console.log(`${name} serves`);

await stopping;
await stop();
process.exit();
