/** Keeps Node from closing connections whose responses have not been flushed. */
import type { Socket } from "node:net";

/**
 * Runs a server's `close` or `closeIdleConnections`, without letting it destroy `sockets`.
 *
 * Node regards a connection as idle as soon as `response.end` has been called, even if most of the
 * body is still waiting to be sent, and has no option to exempt a connection.
 */
export function spareSockets(sockets: Iterable<Socket>, closeIdle: () => void): void {
  const originals = new Map(
    [...sockets].map((socket) => [socket, Object.getOwnPropertyDescriptor(socket, "destroy")]),
  );
  for (const socket of originals.keys()) socket.destroy = () => socket;
  try {
    closeIdle();
  } finally {
    for (const [socket, original] of originals) {
      if (original === undefined) Reflect.deleteProperty(socket, "destroy");
      else Object.defineProperty(socket, "destroy", original);
    }
  }
}
