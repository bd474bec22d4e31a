/**
 * Ports for the programs that tests start.
 *
 * A port stays free until its program has started, so another test could choose it meanwhile. To prevent
 * this, each process takes its ports from blocks of its own. It owns a block by listening on the block's
 * first port until it ends.
 */
import { createSocket } from "node:dgram";
import { createServer } from "node:net";

/** The blocks lie below 32,768, where the system takes no ports for outgoing connections. */
const FIRST_PORT = 20_000;
const BLOCK_SIZE = 100;
const BLOCK_COUNT = 120;

/** An async generator answers one call after the other, so calls at the same time get different ports. */
const ports = ownPorts();

export async function freePort() {
  const next = await ports.next();
  if (next.done === true) throw new Error(`all ports from ${FIRST_PORT} on are taken on 127.0.0.1`);
  return next.value;
}

async function* ownPorts() {
  // A random start avoids the ports of the previous test, to which packets may still be on their way.
  const firstBlock = Math.floor(Math.random() * BLOCK_COUNT);
  for (let step = 0; step < BLOCK_COUNT; step += 1) {
    const start = FIRST_PORT + ((firstBlock + step) % BLOCK_COUNT) * BLOCK_SIZE;
    const lock = await listenIfFree(start);
    if (lock === undefined) continue;
    lock.unref();
    for (let port = start + 1; port < start + BLOCK_SIZE; port += 1) {
      if (await isFree(port)) yield port;
    }
  }
}

function listenIfFree(port) {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

async function isFree(port) {
  const server = await listenIfFree(port);
  if (server === undefined) return false;
  await new Promise((resolve) => server.close(resolve));
  return new Promise((resolve) => {
    const socket = createSocket("udp4");
    socket.once("error", () => socket.close(() => resolve(false)));
    socket.bind(port, "127.0.0.1", () => socket.close(() => resolve(true)));
  });
}
