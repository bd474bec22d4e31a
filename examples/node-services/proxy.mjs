/**
 * Balances GET requests across the instances of the `web` service. If an instance fails, or does not
 * respond within a second, the request is retried on another instance.
 *
 * Usage: proxy.mjs NAME BIND HTTP_PORT [JOIN...]. Use `../node-program/service.mjs` as a backend.
 */
import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";
import { followServices, serviceClient } from "@x/serf/services/node";

const [name, bind, port, ...retryJoin] = process.argv.slice(2);
const stopping = new Promise((resolve) => process.on("SIGTERM", resolve).on("SIGINT", resolve));
const serf = await startSerf({ name, bind, retryJoin });
await Promise.race([serf.ready, stopping]);
if (!serf.isReady) process.exit();
const web = serviceClient(await followServices(serf), "web", { attemptTimeoutMs: 1_000 });

async function forward(path) {
  try {
    const response = await web.fetch(path);
    return { status: response.status, body: await response.text() };
  } catch (error) {
    console.error(error);
    return { status: 502, body: "no instance responded\n" };
  }
}

const server = createServer((request, response) => {
  if (!request.url.startsWith("/")) return void response.writeHead(400).end();
  void forward(request.url).then(({ status, body }) => response.writeHead(status).end(body));
}).listen(Number(port), serf.localMember.endpoint.address);
const stop = await announceService(serf, { name: "proxy", server });

await stopping;
await stop();
process.exit();
