/** Decides which records a client gets if not all fit into its answer. */
import type { DnsRecord } from "./dns-records.ts";

/** A rank has 32 bits of hash above the index of its record, and fits into a number. */
const INDEX_RANGE = 2 ** 21;

/** The items in random order, each chosen only when it is taken (Fisher and Yates). */
export function* shuffled<Item>(given: readonly Item[]): Generator<Item, undefined> {
  const items = [...given];
  for (let last = items.length - 1; last >= 0; last -= 1) {
    const chosen = Math.floor(Math.random() * (last + 1));
    yield items[chosen] as Item;
    items[chosen] = items[last] as Item;
  }
}

/**
 * The records in an order that depends only on the client, so every server gives it the same first
 * ones. A record that comes or goes does not move the others (rendezvous hashing).
 */
export function* rankedFor(
  client: string,
  records: readonly DnsRecord[],
): Generator<DnsRecord, undefined> {
  const seed = hashOf(Buffer.from(client), 0x811c9dc5);
  const ranks = new Float64Array(records.length);
  for (const [index, { data }] of records.entries()) {
    ranks[index] = hashOf(data, seed) * INDEX_RANGE + index;
  }
  for (const rank of ranks.sort()) yield records[rank % INDEX_RANGE] as DnsRecord;
}

/** FNV-1a, with a last step that lets the low bits change the high ones. */
function hashOf(bytes: Uint8Array, seed: number): number {
  let hash = seed;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  return Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> 0;
}
