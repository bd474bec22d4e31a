/**
 * Shows the events of a cluster, through the RPC port of a running agent, ours or HashiCorp Serf's.
 *
 * Plain JavaScript: it runs as it is on every supported Node.js. Start an agent first. If it is not
 * at 127.0.0.1:7373 or needs a token, set SERF_RPC_ADDR and SERF_RPC_AUTH.
 */
// #region first-program
import { connectRpc } from "@x/agent/rpc-client";

const client = await connectRpc({
  address: process.env.SERF_RPC_ADDR || "127.0.0.1:7373",
  authKey: process.env.SERF_RPC_AUTH ?? "",
});

for (const member of await client.members()) {
  console.log(`${member.name} at ${member.address}:${member.port} is ${member.status}`);
}

for await (const event of client.events("member-join,member-failed,user")) {
  if (event.kind === "user") {
    console.log(`${event.name}: ${new TextDecoder().decode(event.payload)}`);
    if (event.name === "enough") break;
  } else {
    console.log(`${event.kind}: ${event.members.map(({ name }) => name).join(", ")}`);
  }
}
await client.close();
// #endregion
