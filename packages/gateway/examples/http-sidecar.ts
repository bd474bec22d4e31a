/** Runs the HTTP API as a sidecar for a running agent, sends it one request, and exits. */
import { parseListenAddress, RemoteAgent, startHttpServer } from "@x/gateway";

const agent = await RemoteAgent.open({ address: "127.0.0.1:7373", authKey: "" });
const server = await startHttpServer({
  agent,
  listen: parseListenAddress("127.0.0.1:0", 8373),
  token: "",
  names: [],
  onFault: (text) => console.error(text),
});

const response = await fetch(`${server.url}v1/members`);
console.log(response.status, await response.text());

await server.close();
await agent.close();
