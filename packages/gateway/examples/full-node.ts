/**
 * Runs a complete agent, with its RPC, HTTP and DNS servers, inside your own application. To join a
 * cluster, pass the addresses of other members as command-line arguments.
 */
import { startNode } from "@x/gateway/node";

const node = await startNode({
  config: {
    nodeName: "web-1",
    bind: "127.0.0.1:0",
    rpcAddress: "127.0.0.1:0",
    httpAddress: "127.0.0.1:0",
    dnsAddress: "127.0.0.1:0",
    retryJoin: process.argv.slice(2),
  },
});
await node.ready;

const response = await fetch(`${node.httpUrl}v1/members`);
console.log(await response.text());

await node.leave();
await node.close();
