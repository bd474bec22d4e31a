/**
 * `node load.mjs ADDRESS...`: sends ten requests a second to each load balancer, and prints one
 * line per result. It stops on SIGTERM or after ten minutes, and waits for the requests in flight.
 */
import { DistantClient } from "../../../src/distant-client.ts";

const INTERVAL_MS = 100;
const DURATION_LIMIT_MS = 600_000;

const addresses = process.argv.slice(2);
const clients = await Promise.all(addresses.map((address) => DistantClient.open(address, 8080)));
const requests = [];

async function send(client, index) {
  const result = await client.post();
  console.log(result.startsWith("200 ") ? "ok" : `${addresses[index]}: ${result.split("\n")[0]}`);
}

const timer = setInterval(() => requests.push(...clients.map(send)), INTERVAL_MS);
await new Promise((resolve) => {
  process.on("SIGTERM", resolve);
  setTimeout(resolve, DURATION_LIMIT_MS).unref();
});
clearInterval(timer);
await Promise.all(requests);
for (const client of clients) client[Symbol.dispose]();
