/**
 * `node shop.mjs ID PORT AGENT`: a web server that responds with its ID. It registers itself
 * through the Consul-compatible API. AGENT is the agent's `-consul-addr`.
 */
import { once } from "node:events";
import { createServer } from "node:http";

const [, , id, port, agent] = process.argv;
const server = createServer((_request, response) => response.end(`${id}\n`));
await once(server.listen(Number(port), "127.0.0.1"), "listening");

const response = await fetch(`http://${agent}/v1/agent/service/register`, {
  method: "PUT",
  body: JSON.stringify({
    ID: id,
    Name: "shop",
    Port: Number(port),
    Tags: ["traefik.enable=true", "traefik.http.routers.shop.rule=Host(`shop.example.com`)"],
    Check: { HTTP: `http://127.0.0.1:${port}/`, Interval: "1s" },
  }),
});
if (!response.ok) throw new Error(await response.text());
