/**
 * Passes `GET /KEY` to the worker that owns the key. If that one does not answer, it asks the worker
 * that would own the key next.
 *
 * Usage: router.ts NAME BIND HTTP_PORT [JOIN]
 */
import { createServer } from "node:http";
import { startSerf } from "@x/serf/node";
import { instancesOf } from "@x/serf/services";
import { endpointText } from "@x/swim/node";
import { followShards } from "@x/shards";

const [name = "router", bind = "127.0.0.1:7946", httpPort = "8080", ...join] =
  process.argv.slice(2);
const serf = await startSerf({ name, bind, join });
const shards = followShards(serf, { service: "worker" });

async function ask(worker: string, key: string): Promise<string> {
  const member = serf.members.find((each) => each.name === worker);
  const port = member && instancesOf(member).find(({ service }) => service === "worker")?.port;
  if (member === undefined || port === undefined) throw new Error("it has no port");
  const url = `http://${endpointText({ address: member.endpoint.address, port })}/${key}`;
  const response = await fetch(url, { signal: AbortSignal.timeout(2_000) });
  return response.text();
}

async function route(key: string): Promise<string | undefined> {
  for (const worker of shards.owners(key, 3)) {
    try {
      return await ask(worker, key);
    } catch (error) {
      console.error(`${worker} did not answer: ${String(error)}`);
    }
  }
  return undefined;
}

createServer((request, response) => {
  void route(request.url?.slice(1) ?? "").then((answer) => {
    response.writeHead(answer === undefined ? 503 : 200).end(answer ?? "no worker answers\n");
  });
}).listen(Number(httpPort), serf.localMember.endpoint.address, () =>
  console.log(`${name} is ready`),
);
