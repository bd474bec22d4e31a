/** Selects the subset of records for a truncated or limited response. */
import type { DnsRecord } from "./dns-records.ts";

/**
 * The number of possible record indexes. `ranksFor` packs a 32-bit hash and a 21-bit index into
 * one safe integer, so that it can sort plain numbers.
 */
const INDEX_RANGE = 2 ** 21;

/**
 * The subset cache is emptied at this size, and at this age. Clients notice neither, because
 * ranking again yields the same subset.
 */
const CACHE_BYTE_LIMIT = 8_388_608;
const CACHE_TTL_MS = 300_000;
/** The approximate memory of a cached subset, and of each record index in it. */
const ENTRY_BYTES = 192;
const INDEX_BYTES = 8;

/** The space that is left in a response. */
export interface ResponseSpace {
  readonly freeBytes: number;
  /** Returns the longest prefix of `records` that fits into `freeBytes`. */
  firstThatFit(records: Iterable<DnsRecord>): readonly DnsRecord[];
}

/** A lazy Fisher-Yates shuffle. */
export function* shuffled<Item>(given: readonly Item[]): Generator<Item, undefined> {
  const items = [...given];
  for (let last = items.length - 1; last >= 0; last -= 1) {
    const chosen = Math.floor(Math.random() * (last + 1));
    yield items[chosen] as Item;
    items[chosen] = items[last] as Item;
  }
}

/** Returns `count` items at random, or `items` itself if it has no more than that. */
export function sample<Item>(items: readonly Item[], count: number): readonly Item[] {
  if (items.length <= count) return items;
  const order = shuffled(items);
  return Array.from({ length: count }, () => order.next().value as Item);
}

/**
 * Selects records by rendezvous hashing. Every server computes the same order for a client, and
 * adding or removing a record does not reorder the rest. Ranking hashes every record, so a client's
 * subset is cached for as long as the same array of records is passed.
 */
export class StableSubsets {
  /** Holds array IDs and indexes, so that it does not keep outdated records in memory. */
  readonly #subsets = new Map<string, readonly number[]>();
  readonly #arrayIds = new WeakMap<readonly DnsRecord[], number>();
  readonly #byteLimit: number;
  #lastId = 0;
  #byteCount = 0;
  #expiryMs = 0;

  constructor(byteLimit: number = CACHE_BYTE_LIMIT) {
    this.#byteLimit = byteLimit;
  }

  /** Returns as many of the client's highest-ranked records as fit. */
  select(
    client: string,
    records: readonly DnsRecord[],
    space: ResponseSpace,
  ): readonly DnsRecord[] {
    this.#clearIfDue(performance.now());
    if (!this.#arrayIds.has(records)) this.#arrayIds.set(records, (this.#lastId += 1));
    const key = [this.#arrayIds.get(records), space.freeBytes, client].join();
    const known = this.#subsets.get(key);
    if (known !== undefined) return known.map((index) => records[index] as DnsRecord);
    const ranks = ranksFor(client, records);
    const subset = space.firstThatFit(inRankOrder(records, ranks));
    const indexes = subset.map((_, position) => (ranks[position] as number) % INDEX_RANGE);
    this.#subsets.set(key, indexes);
    this.#byteCount += ENTRY_BYTES + INDEX_BYTES * indexes.length;
    return subset;
  }

  #clearIfDue(nowMs: number): void {
    if (this.#byteCount < this.#byteLimit && nowMs < this.#expiryMs) return;
    this.#subsets.clear();
    this.#byteCount = 0;
    this.#expiryMs = nowMs + CACHE_TTL_MS;
  }
}

function ranksFor(client: string, records: readonly DnsRecord[]): Float64Array {
  const seed = hashOf(Buffer.from(client), 0x811c9dc5);
  const ranks = new Float64Array(records.length);
  for (let index = 0; index < records.length; index += 1) {
    ranks[index] = hashOf((records[index] as DnsRecord).data, seed) * INDEX_RANGE + index;
  }
  return ranks.sort();
}

function* inRankOrder(records: readonly DnsRecord[], ranks: Float64Array): Generator<DnsRecord> {
  for (const rank of ranks) yield records[rank % INDEX_RANGE] as DnsRecord;
}

/** FNV-1a with a final mixing step. */
function hashOf(bytes: Uint8Array, seed: number): number {
  let hash = seed | 0;
  for (let index = 0; index < bytes.length; index += 1) {
    hash = Math.imul(hash ^ (bytes[index] as number), 0x01000193);
  }
  return Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> 0;
}
