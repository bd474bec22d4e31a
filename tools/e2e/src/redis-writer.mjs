/**
 * Writes to the Redis primary twenty times a second, and prints each write that was acknowledged.
 *
 * `node redis-writer.mjs MACHINE PASSWORD` runs two clients. Before each write, one client looks up
 * the primary in the local agent's DNS, and the other client asks the local Sentinel.
 */
import { Resolver } from "node:dns/promises";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const [machine, password] = process.argv.slice(2);
const resolver = new Resolver({ timeout: 500, tries: 1 });
resolver.setServers(["127.0.0.1:8653"]);

/** Sends one Redis command on a new connection, and returns the lines of the reply. */
async function sendCommand(host, port, command) {
  const socket = connect({ host, port, signal: AbortSignal.timeout(1_000) });
  socket.end(`AUTH ${password}\r\n${command}\r\n`);
  return Buffer.concat(await socket.toArray())
    .toString()
    .split("\r\n")
    .slice(1);
}

const finders = {
  dns: async () => (await resolver.resolve4("redis-primary.service.serf"))[0],
  sentinel: async () =>
    (await sendCommand("127.0.0.1", 26379, "SENTINEL get-master-addr-by-name redis"))[2],
};

async function write(client, findPrimary) {
  for (let number = 0; ; number += 1) {
    const value = `${client}:${machine}:${number}`;
    try {
      const [reply] = await sendCommand(await findPrimary(), 6379, `SADD written ${value}`);
      if (reply === ":1") console.log(value);
    } catch {
      // Ignore a failed write. Only acknowledged writes are expected to survive a failover.
    }
    await sleep(50);
  }
}

await Promise.all(Object.entries(finders).map(([client, find]) => write(client, find)));
