/**
 * An instance of the `stock` service for the failover benchmark. It appends the body of each POST
 * to a file, and responds with 503 to all requests after it receives SIGUSR2. Usage: instance.mjs
 * NAME SEED POST_LOG
 */
import { appendFileSync } from "node:fs";
import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";

const [name, join, postLog] = process.argv.slice(2);
let isFailing = false;
const server = createServer((request, response) => {
  if (isFailing) return void response.writeHead(503).end();
  request.on("data", (id) => appendFileSync(postLog, id));
  request.on("end", () => setTimeout(() => response.end("ok"), 5));
}).listen(0, "127.0.0.1");
const serf = await startSerf({ name, bind: "127.0.0.1:0", join });
const stop = await announceService(serf, { name: "stock", server });
process.on("SIGUSR2", () => (isFailing = true));
process.on("SIGTERM", () => void stop());
