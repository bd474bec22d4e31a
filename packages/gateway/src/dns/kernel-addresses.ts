/**
 * Reads this machine's addresses from Linux's tables.
 *
 * Node's `networkInterfaces` omits an interface that has no carrier, such as a Docker bridge without
 * containers. Its addresses still receive packets. The tables list them, and unlike the `ip`
 * command, they are also there in a minimal container image.
 *
 * Source: `fib_trie_seq_show` and `if6_seq_show` in the Linux kernel.
 */
import { createReadStream } from "node:fs";
import { addressText } from "@x/support";

/** How much of a table is read. A router's table of routes can have a hundred megabytes. */
const TABLE_BYTES_LIMIT = 1 << 20;

/** Lists the addresses, except for link-local IPv6 addresses. Other systems have no such tables. */
export async function kernelAddresses(): Promise<readonly string[]> {
  if (process.platform !== "linux") return [];
  const [routes, addresses] = await Promise.all([readTable("fib_trie"), readTable("if_inet6")]);
  return [...parseFibTrie(routes), ...parseIfInet6(addresses)];
}

/** Finds the destinations that have a local host route, which may follow other routes to them. */
export function parseFibTrie(table: string): readonly string[] {
  const leaves = table.matchAll(/\|-- ([\d.]+)\n(?: +\/.*\n)*? +\/32 host LOCAL/g);
  return [...new Set(Array.from(leaves, ([, address = ""]) => address))];
}

/** Finds the addresses whose scope, in the fourth column, is not 20 (link-local). */
export function parseIfInet6(table: string): readonly string[] {
  const rows = table.matchAll(/^([\da-f]{32}) \w+ \w+ (?!20)/gm);
  return Array.from(rows, ([, hex = ""]) => addressText(Buffer.from(hex, "hex")));
}

async function readTable(name: string): Promise<string> {
  let table = "";
  try {
    // Unlike /proc/net, this path exists under systemd's ProcSubset=pid.
    for await (const part of createReadStream(`/proc/self/net/${name}`, "latin1")) {
      table += part as string;
      if (table.length >= TABLE_BYTES_LIMIT) break;
    }
  } catch {
    // A table is missing without IPv6, and in some sandboxes. Node's list must do there.
  }
  return table;
}
