/** Selects the subset of records for a truncated response. */
import type { DnsRecord } from "./dns-records.ts";

/**
 * The number of possible record indexes. `rankedFor` packs a 32-bit hash and a 21-bit index into
 * one safe integer, so that it can sort plain numbers.
 */
const INDEX_RANGE = 2 ** 21;

/** A lazy Fisher-Yates shuffle. */
export function* shuffled<Item>(given: readonly Item[]): Generator<Item, undefined> {
  const items = [...given];
  for (let last = items.length - 1; last >= 0; last -= 1) {
    const chosen = Math.floor(Math.random() * (last + 1));
    yield items[chosen] as Item;
    items[chosen] = items[last] as Item;
  }
}

/**
 * Orders records by rendezvous hashing. Every server computes the same order for a client, and
 * adding or removing a record does not reorder the rest.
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

/** FNV-1a with a final mixing step. */
function hashOf(bytes: Uint8Array, seed: number): number {
  let hash = seed;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  return Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> 0;
}
