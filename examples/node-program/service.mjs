import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";

const [name, bind, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({ name, bind, retryJoin });
await serf.ready;

const server = createServer((request, response) => response.end(`${name}\n`)).listen(0);
const stop = await announceService(serf, { name: "web", server });
for (const signal of ["SIGTERM", "SIGINT"]) {
  process.on(signal, () => void stop().then(() => process.exit()));
}
console.log(`${name} serves`);
