/** Helpers for observing agent behaviour in scenarios. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import type { RpcClient, RpcMember, RpcQuery } from "@x/agent/rpc-client";

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Resolves to whether the request succeeded. */
export const worked = (request: Promise<unknown>): Promise<boolean> =>
  request.then(
    () => true,
    () => false,
  );

export async function memberOf(client: RpcClient, name: string): Promise<RpcMember | undefined> {
  return (await client.members()).find((member) => member.name === name);
}

/** Sends a query and returns the concatenated response payloads. */
export async function queryResponses(client: RpcClient, query: RpcQuery): Promise<string> {
  let text = "";
  for await (const reply of client.query(query)) {
    if (reply.kind === "response") text += Buffer.from(reply.payload).toString();
  }
  return text;
}

/** Listens on a free UDP or TCP port and records all received data. */
export async function listen(protocol: "udp" | "tcp") {
  let received = "";
  const take = (chunk: Buffer): void => void (received += chunk.toString("latin1"));
  if (protocol === "udp") {
    const socket = createSocket("udp4", take);
    socket.bind(0, "127.0.0.1");
    await once(socket, "listening");
    const { port } = socket.address();
    return { port, received: () => received, close: () => void socket.close() };
  }
  const server = createServer((socket) => {
    socket.on("data", take);
    socket.on("error", () => {});
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return { port, received: () => received, close: () => void server.close() };
}
