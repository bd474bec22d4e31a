// Runs in a pod. Sends requests to the Service `limiter` on keep-alive connections, without retries,
// until standard input ends. Then prints how often each status or error occurred.
import { Agent, get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const CONNECTION_COUNT = 8;
const REQUEST_LIMIT = 200_000;
const outcomes = {};
let requestCount = 0;

function request(agent) {
  requestCount += 1;
  return new Promise((resolve) => {
    const fail = (error) => resolve(error.message);
    const options = { agent, signal: AbortSignal.timeout(20_000) };
    get(`http://limiter/key-${requestCount}`, options, (response) => {
      const { statusCode } = response;
      response
        .toArray()
        .then(
          (body) => resolve(statusCode === 200 ? "ok" : `${statusCode} ${body.join("")}`),
          fail,
        );
    }).on("error", fail);
  });
}

async function connection() {
  const agent = new Agent({ keepAlive: true });
  for (let left = REQUEST_LIMIT / CONNECTION_COUNT; left > 0; left -= 1) {
    const outcome = await request(agent);
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
    if (process.stdin.readableEnded) break;
    await sleep(40);
  }
  agent.destroy();
}

process.stdin.resume();
console.log("started");
await Promise.all(Array.from({ length: CONNECTION_COUNT }, connection));
console.log(JSON.stringify(outcomes));
