/**
 * Proxies each GET request to the nearest instance of the `web` service. If that instance does not
 * respond within a second, the request is retried on the next nearest.
 *
 * Usage: nearest.mjs NAME BIND HTTP_PORT [JOIN...]. Use `../node-program/service.mjs` as a backend.
 */
import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";
import { instanceAddress } from "@x/serf/services";
import { followServices } from "@x/serf/services/node";

const [name, bind, port, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({ name, bind, retryJoin });
await serf.ready;
const services = await followServices(serf);

async function ask(path) {
  for (const instance of await services.nearest("web")) {
    try {
      const signal = AbortSignal.timeout(1_000);
      const answer = await fetch(`http://${instanceAddress(instance)}${path}`, { signal });
      return { status: answer.status, body: await answer.text() };
    } catch (error) {
      console.error(`${instance.member.name} did not respond: ${error.message}`);
    }
  }
  return { status: 503, body: "no instance responded\n" };
}

const server = createServer((request, response) => {
  if (!request.url.startsWith("/")) return void response.writeHead(400).end();
  void ask(request.url).then(({ status, body }) => response.writeHead(status).end(body));
}).listen(Number(port), serf.localMember.endpoint.address);
const stop = await announceService(serf, { name: "nearest", server });
for (const signal of ["SIGTERM", "SIGINT"]) process.once(signal, () => void stop());
