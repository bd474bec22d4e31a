/**
 * Allocates ports for the programs that tests start.
 *
 * Another test process could pick the same port before the program binds it. To prevent this race,
 * each process reserves blocks of ports. It locks a block by listening on the block's first port
 * until the process exits.
 */
import { createSocket } from "node:dgram";
import { connect, createServer, type Server } from "node:net";

/**
 * The start of the first block of ports. All blocks lie below the ephemeral port range (from 32,768
 * on Linux), so the kernel does not assign these ports to other sockets.
 */
const FIRST_PORT = 20_000;
const BLOCK_SIZE = 100;
const BLOCK_COUNT = 120;

/**
 * The source of free ports. An async generator handles `next()` calls one at a time, so concurrent
 * callers get different ports.
 */
const ports = ownPorts();

/** Returns a free TCP and UDP port on 127.0.0.1, reserved until this process exits. */
export async function freePort(): Promise<number> {
  const next = await ports.next();
  if (next.done === true) throw new Error(`all ports from ${FIRST_PORT} on are taken on 127.0.0.1`);
  return next.value;
}

async function* ownPorts(): AsyncGenerator<number, void> {
  // Start at a random block. Otherwise this process would reuse the ports of the previous test
  // process, and could receive packets that were meant for that test.
  const firstBlock = Math.floor(Math.random() * BLOCK_COUNT);
  for (let step = 0; step < BLOCK_COUNT; step += 1) {
    const start = FIRST_PORT + ((firstBlock + step) % BLOCK_COUNT) * BLOCK_SIZE;
    const lock = await listenIfFree(start);
    if (lock === undefined) continue;
    lock.unref();
    for (let port = start + 1; port < start + BLOCK_SIZE; port += 1) {
      if (await isFreePort(port)) yield port;
    }
  }
}

function listenIfFree(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

/** Whether a TCP port on 127.0.0.1 accepts connections. */
export function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.on("error", () => resolve(false));
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
  });
}

export async function isFreePort(port: number): Promise<boolean> {
  const server = await listenIfFree(port);
  if (server === undefined) return false;
  await new Promise((resolve) => server.close(resolve));
  // macOS and Windows allow binding 127.0.0.1 beside a wildcard listener, which then loses traffic.
  if (await acceptsConnections(port)) return false;
  return new Promise((resolve) => {
    const socket = createSocket("udp4");
    socket.once("error", () => socket.close(() => resolve(false)));
    socket.bind(port, "127.0.0.1", () => socket.close(() => resolve(true)));
  });
}
