import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { announceService, startSerf } from "@x/serf/node";
import { defineQuery } from "@x/serf/typed";

const [name, bind, port, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({ name, bind, retryJoin });
const warn = (error) => console.error(error.message);

// Each server is the only source for its own users. A random version cannot recur after a restart.
const connections = new Map();
let version = randomUUID();
const userList = defineQuery("presence");
void userList.answer(serf, () => ({ version, users: [...new Set(connections.values())] }));

// Comparing versions repairs any difference, whatever caused it.
const copies = new Map();
const fetching = new Set();
function reconcile() {
  if (serf.localMember.tags.presence !== version) {
    serf.updateTags({ set: { presence: version } }).catch(warn);
  }
  for (const server of copies.keys()) {
    if (serf.member(server)?.status !== "alive") copies.delete(server);
  }
  for (const { name: server, status, tags } of serf.members) {
    if (status !== "alive" || !tags.presence || fetching.has(server)) continue;
    if (tags.presence === copies.get(server)?.version) continue;
    fetching.add(server);
    void userList
      .askMember(serf, server, null)
      .then((copy) => copies.set(server, copy), warn)
      .finally(() => fetching.delete(server));
  }
}
const timer = setInterval(reconcile, 500);

// TCP keep-alive closes the connection of a user whose network has vanished.
const keepAlive = { keepAlive: true, keepAliveInitialDelay: 10_000 };
const server = createServer(keepAlive, (request, response) => {
  const user = request.url.slice(1, 37);
  if (user === "") {
    const lists = [...copies].map(([each, { users }]) => [each, users]);
    return response.end(`${JSON.stringify(Object.fromEntries(lists))}\n`);
  }
  response.writeHead(200, { "content-type": "text/event-stream" }).write(`data: ${name}\n\n`);
  connections.set(response, user);
  version = randomUUID();
  response.on("close", () => {
    connections.delete(response);
    version = randomUUID();
  });
}).listen(Number(port), serf.localMember.endpoint.address);

function onDrained() {
  clearInterval(timer);
  for (const response of connections.keys()) response.end();
}
const stop = await announceService(serf, { name: "presence", server, onDrained });
for (const signal of ["SIGTERM", "SIGINT"]) {
  process.on(signal, () => void stop().then(() => process.exit()));
}
