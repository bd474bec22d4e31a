/**
 * Serves HTTP on COUNT loopback ports, and sends the port numbers to the parent process. Usage:
 * many-ports.mjs COUNT
 */
import { once } from "node:events";
import { createServer } from "node:http";

const servers = Array.from({ length: Number(process.argv[2]) }, () =>
  createServer({ keepAliveTimeout: 60_000 }, (_, response) => response.end("ok")).listen(
    0,
    "127.0.0.1",
  ),
);
await Promise.all(servers.map((server) => once(server, "listening")));
process.send(servers.map((server) => server.address().port));
process.on("disconnect", () => process.exit());
