/**
 * Runs an agent inside your own application, with an event handler script and an RPC port. The
 * agent logs to standard error.
 */
import { Agent } from "@x/agent";
import { connectRpc } from "@x/agent/rpc-client";

const agent = await Agent.start({
  config: { bind: "127.0.0.1:0", rpcAddress: "127.0.0.1:0", eventHandlers: ["query:load=uptime"] },
});
await agent.startRpc(""); // An empty token disables RPC authentication.

const client = await connectRpc({ address: `127.0.0.1:${agent.rpcPort}` });
for await (const answer of client.query({ name: "load" })) {
  if (answer.kind === "response") {
    console.log(`${answer.from}: ${new TextDecoder().decode(answer.payload).trim()}`);
  }
}
await client.close();
await agent.leave();
await agent.close();
