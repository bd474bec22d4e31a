/** Serves DNS over TCP. Source: RFC 1035 §4.2.2, RFC 7766. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { unshareBytes } from "@x/support";
import { dnsLimits } from "./dns-limits.ts";
import type { DeferredResponse } from "./dns-responder.ts";
import { MESSAGE_BYTE_LIMIT } from "./dns-response-writer.ts";

/** The size of each message's length prefix. */
const LENGTH_BYTES = 2;

interface TcpOptions {
  readonly host: string;
  readonly port: number;
  /** Returns the response, or `undefined` to close the connection. Must not reject. */
  readonly respond: (
    packet: Buffer,
    client: string,
  ) => Promise<Buffer | DeferredResponse | undefined>;
  readonly onError: (error: Error) => void;
}

export interface TcpListener {
  readonly address: string;
  readonly port: number;
  close(): Promise<void>;
}

/** @throws the system's error if it cannot listen at the address. */
export async function listenTcp(options: TcpOptions): Promise<TcpListener> {
  const connections = new Set<Socket>();
  // A client may half-close after its last query and still expect the responses.
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (connection) => {
    connections.add(connection);
    connection.on("error", () => connection.destroy());
    connection.on("close", () => connections.delete(connection));
    serveConnection(connection, options.respond).catch(() => connection.destroy());
  });
  server.maxConnections = dnsLimits.connections;
  await once(server.listen(options.port, options.host), "listening");
  server.on("error", options.onError);
  const { address, port } = server.address() as AddressInfo;
  return {
    address,
    port,
    close: () => {
      for (const connection of connections) connection.destroy();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

/** Responds to the queries on one connection until it ends. Rejects if the connection is lost. */
async function serveConnection(connection: Socket, respond: TcpOptions["respond"]): Promise<void> {
  // Only a complete query resets this timer, so a slow sender cannot hold a connection forever.
  const idle = setTimeout(() => connection.destroy(), dnsLimits.idleMs);
  connection.once("close", () => clearTimeout(idle));
  const { remoteAddress: client = "" } = connection;
  // The responses that are waiting for a host name lookup. They do not block later queries, because
  // responses may be sent out of order. Source: RFC 7766 §6.2.1.1.
  const late = new Set<Promise<unknown>>();
  const sendLate = (response: DeferredResponse): void => {
    const sent: Promise<unknown> = response.late
      .then((bytes) => send(connection, bytes))
      .catch(() => connection.destroy())
      .finally(() => late.delete(sent));
    late.add(sent);
  };
  let waiting = Buffer.alloc(0);
  const segments = connection.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  for await (const segment of segments) {
    waiting = Buffer.concat([waiting, segment]);
    while (waiting.length >= LENGTH_BYTES && !connection.destroyed) {
      const length = waiting.readUInt16BE(0);
      if (length > dnsLimits.questionBytes) return void connection.destroy();
      if (waiting.length < LENGTH_BYTES + length) break;
      // A deferred response keeps its query in memory.
      const query = unshareBytes(waiting.subarray(LENGTH_BYTES, LENGTH_BYTES + length));
      const response = await respond(query, client);
      if (response === undefined || connection.destroyed) return void connection.destroy();
      waiting = waiting.subarray(LENGTH_BYTES + length);
      idle.refresh();
      if ("late" in response) sendLate(response);
      else send(connection, response);
      await waitUntilWritable(connection);
    }
    waiting = unshareBytes(waiting);
  }
  await Promise.all(late);
  connection.end();
}

function send(connection: Socket, response: Buffer): void {
  const length = Uint8Array.of(response.length >> 8, response.length);
  // Thousands of small responses can be queued for a slow client.
  connection.write(unshareBytes(Buffer.concat([length, response])));
}

/** Yields to the event loop, and then waits until the write buffer can take another response. */
async function waitUntilWritable(connection: Socket): Promise<void> {
  await nextTurn();
  if (connection.writableLength + MESSAGE_BYTE_LIMIT <= dnsLimits.unreadBytes) return;
  await new Promise((resolve) => connection.write(Buffer.alloc(0), resolve));
}
