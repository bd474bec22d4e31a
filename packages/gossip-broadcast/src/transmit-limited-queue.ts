/**
 * Decides which rumours go into the next packet.
 *
 * Each rumour is sent λ·log n times and then forgotten. Rumours that were sent least often go first, and
 * long ones go before short ones, so that packets are full. Newer news replaces older news about the same
 * thing. The queue does not send anything itself: its owner takes the bytes and sends them.
 *
 * Source: broadcast queue specification; SWIM (Das, Gupta, Motivala 2002) §4.1.
 * Read next: `transmit-tier.ts`.
 */
import type { Broadcast, FinishReason } from "./broadcast.ts";
import { InvariantError } from "./errors.ts";
import { retransmitLimit } from "./retransmit-limit.ts";
import { QueuedBroadcast, TransmitTier } from "./transmit-tier.ts";

/**
 * The default maximum number of broadcasts in a queue. With payloads of 200 bytes, they need about
 * 40 MB.
 */
export const DEFAULT_QUEUE_LIMIT: number = 131_072;

/** The default maximum payload size, which is the largest UDP payload over IPv4. */
export const DEFAULT_MAX_PAYLOAD_BYTES: number = 65_507;

/**
 * A limit below the overhead is normal when a packet is nearly full. The two arguments count as
 * swapped only if the overhead is as large as a packet and the limit is as small as a header.
 */
const SWAPPED = { minOverheadBytes: 256, maxLimitBytes: 64 };

/** The retransmit and size limits of a queue. */
export interface TransmitLimitedQueueOptions {
  /**
   * The multiplier λ in {@link retransmitLimit}, a non-negative integer. A higher value reaches
   * more members but sends more packets.
   */
  readonly retransmitMultiplier: number;
  /**
   * Returns the cluster size. It is called for each packet, so a new retransmit limit also applies
   * to broadcasts that are already queued.
   */
  readonly memberCount: () => number;
  /**
   * The maximum number of queued broadcasts, at least 1. When the queue overflows, the broadcast
   * that would be sent last is dropped. Default {@link DEFAULT_QUEUE_LIMIT}.
   */
  readonly limit?: number;
  /**
   * The maximum payload size in bytes. Set it to the space available in a packet, because a
   * broadcast that never fits would stay queued for ever. Default
   * {@link DEFAULT_MAX_PAYLOAD_BYTES}.
   */
  readonly maxPayloadBytes?: number;
}

/** A queue of broadcasts, each of which is transmitted a limited number of times. */
export class TransmitLimitedQueue {
  readonly #multiplier: number;
  readonly #memberCount: () => number;
  readonly #limit: number;
  readonly #maxPayloadBytes: number;
  /** `#tiers[k]` has all rumours that were sent k times. */
  readonly #tiers: TransmitTier[] = [];
  readonly #named = new Map<string, QueuedBroadcast>();
  /** All unnamed rumours, for which `invalidates` must be called. */
  readonly #unnamed = new Set<QueuedBroadcast>();
  #size = 0;
  #lastId = 0;

  /** @throws {RangeError | TypeError} if an option is missing or out of range. */
  constructor(options: TransmitLimitedQueueOptions) {
    const { retransmitMultiplier, memberCount } = options;
    const { limit = DEFAULT_QUEUE_LIMIT, maxPayloadBytes = DEFAULT_MAX_PAYLOAD_BYTES } = options;
    checkInteger("retransmitMultiplier", retransmitMultiplier, 0);
    if (typeof memberCount !== "function") {
      throw new TypeError(
        `memberCount must be a function that returns the cluster size, got ${String(memberCount)}`,
      );
    }
    if (!(limit >= 1)) throw new RangeError(`limit must be >= 1, got ${limit}`);
    if (!(maxPayloadBytes >= 0)) {
      throw new RangeError(`maxPayloadBytes must be >= 0, got ${maxPayloadBytes}`);
    }
    this.#multiplier = retransmitMultiplier;
    this.#memberCount = memberCount;
    this.#limit = Math.floor(limit);
    this.#maxPayloadBytes = maxPayloadBytes;
  }

  /** The number of queued broadcasts. O(1). */
  get size(): number {
    return this.#size;
  }

  /** The number of queued broadcasts that have never been taken. O(1). */
  get freshSize(): number {
    return this.#tiers[0]?.size ?? 0;
  }

  /** Whether a broadcast with this key is queued. O(1) expected. */
  has(key: string): boolean {
    return this.#named.has(key);
  }

  /**
   * Queues a broadcast and removes the earlier broadcasts that it invalidates. It gets the full
   * number of transmissions, even if its predecessor was already sent. If it exceeds
   * `maxPayloadBytes`, it is not queued and `finished` receives `too-large`. O(log n), plus one
   * `invalidates` call per queued unnamed broadcast.
   *
   * @throws any error of `invalidates` or `finished`. The queue stays consistent.
   */
  enqueue(broadcast: Broadcast): void {
    if (broadcast?.payload === undefined) {
      throw new TypeError("the broadcast has no payload: call enqueue({ payload })");
    }
    if (broadcast.payload.length > this.#maxPayloadBytes) {
      broadcast.finished?.("too-large");
      return;
    }
    const replaced = this.#replacedBy(broadcast);
    for (const item of replaced) this.#removeKeepingKey(item);
    // Make room before adding the new rumour, so that it is not dropped itself.
    const pruned = this.#removeLast(this.#limit - 1);
    // Choose the id last, because ids begin again at 1 when the queue has become empty.
    this.#lastId = this.#size === 0 ? 1 : this.#lastId + 1;
    const item = new QueuedBroadcast(broadcast, this.#lastId);
    this.#tier(0).insert(item);
    this.#size += 1;
    if (item.name !== undefined) this.#named.set(item.name, item);
    else if (item.isUnnamed) this.#unnamed.add(item);
    if (replaced.length > 0 || pruned.length > 0) {
      notifyAll({ items: replaced, reason: "invalidated" }, { items: pruned, reason: "pruned" });
    }
  }

  /**
   * Takes as many broadcasts as fit in one packet, preferring the least transmitted, then the
   * largest, then the newest. Each counts as transmitted even if the packet is lost. O((returned +
   * tiers) · log n).
   *
   * @param overheadBytes - how many bytes each rumour needs in the packet besides its own, ≥ 0.
   * @param limitBytes - the most bytes for rumours and their overhead. With 0 or less nothing is taken.
   * @param leastTransmits - takes only rumours that were sent at least this often; default 0. With 1, new
   *   rumours are left for another packet.
   * @param copies - how many members get the packet, >= 1; default 1. Each rumour counts as sent this often.
   * @returns the payloads. The array belongs to the caller.
   * @throws {RangeError} if an argument or the member count is not a valid number.
   */
  take(
    overheadBytes: number,
    limitBytes: number,
    leastTransmits: number = 0,
    copies: number = 1,
  ): Uint8Array[] {
    checkPacketSpace(overheadBytes, limitBytes);
    checkInteger("copies", copies, 1);
    const payloads: Uint8Array[] = [];
    let freeBytes = limitBytes - overheadBytes;
    if (this.#size === 0 || freeBytes <= 0) return payloads;

    const limit = retransmitLimit(this.#multiplier, this.#memberCount());
    const again: QueuedBroadcast[] = [];
    const enough: QueuedBroadcast[] = [];
    const known: QueuedBroadcast[] = [];
    for (
      let transmits = leastTransmits;
      transmits < this.#tiers.length && freeBytes > 0;
      transmits += 1
    ) {
      const tier = this.#tiers[transmits];
      while (tier !== undefined && freeBytes > 0) {
        const item = tier.firstWithin(freeBytes);
        if (item === undefined) break;
        tier.remove(item);
        if (item.credit > 0) {
          if (!this.#settleCredit(item, limit)) known.push(item);
          continue;
        }
        freeBytes -= item.lengthBytes + overheadBytes;
        payloads.push(item.broadcast.payload);
        item.transmits = transmits + copies;
        (item.transmits >= limit ? enough : again).push(item);
      }
    }
    // Put them back only now, so that no rumour is twice in the packet.
    for (const item of again) this.#tier(item.transmits).insert(item);
    for (const item of enough) this.#removeFromIndex(item);
    this.#dropEmptyTiers();
    if (enough.length > 0 || known.length > 0) {
      notifyAll({ items: enough, reason: "transmitted" }, { items: known, reason: "overheard" });
    }
    return payloads;
  }

  /**
   * Takes broadcasts that have never been sent, largest first, for a packet that goes to several
   * members. O(new broadcasts).
   *
   * @param choice.isOverheard - true: takes only rumours that others have repeated; false: only the others.
   * @param choice.handOuts - how many members get the packet, >= 1. Each rumour counts as sent this often.
   * @param overheadBytes - how many bytes each rumour needs besides its own, >= 0.
   * @param limitBytes - the most bytes for rumours and their overhead.
   * @returns the payloads. The array belongs to the caller.
   * @throws {RangeError} if an argument or the member count is not a valid number.
   */
  takeFresh(
    choice: { readonly isOverheard: boolean; readonly handOuts: number },
    overheadBytes: number,
    limitBytes: number,
  ): Uint8Array[] {
    const { handOuts, isOverheard } = choice;
    checkInteger("handOuts", handOuts, 1);
    checkPacketSpace(overheadBytes, limitBytes);
    const taken: QueuedBroadcast[] = [];
    const tier = this.#tiers[0];
    if (tier === undefined) return [];
    let freeBytes = limitBytes;
    tier.visit((item) => {
      const neededBytes = item.lengthBytes + overheadBytes;
      if (item.credit > 0 !== isOverheard || neededBytes > freeBytes) return true;
      freeBytes -= neededBytes;
      taken.push(item);
      return freeBytes >= overheadBytes;
    });
    const limit = retransmitLimit(this.#multiplier, this.#memberCount());
    const enough: QueuedBroadcast[] = [];
    const payloads: Uint8Array[] = [];
    for (const item of taken) {
      payloads.push(item.broadcast.payload);
      tier.remove(item);
      item.credit += handOuts;
      if (!this.#settleCredit(item, limit)) enough.push(item);
    }
    this.#dropEmptyTiers();
    if (enough.length > 0) notifyAll({ items: enough, reason: "transmitted" });
    return payloads;
  }

  /**
   * Counts the broadcast with this key as transmitted, for callers that sent it without `take`.
   * O(log n).
   *
   * @param copies - how many members have got it, a whole number >= 1; default 1.
   * @returns whether there was such a rumour.
   * @throws {RangeError} if `copies` is not a whole number >= 1.
   */
  countAsSent(key: string, copies: number = 1): boolean {
    checkInteger("copies", copies, 1);
    const item = this.#named.get(key);
    if (item === undefined) return false;
    const limit = retransmitLimit(this.#multiplier, this.#memberCount());
    this.#tiers[item.transmits]?.remove(item);
    item.credit += copies;
    const stays = this.#settleCredit(item, limit);
    this.#dropEmptyTiers();
    if (!stays) notifyAll({ items: [item], reason: "transmitted" });
    return true;
  }

  /**
   * Call this when a peer retransmits the broadcast with this key. The queue then sends it fewer
   * times, since many members already have it. It stays queued until its next turn, even if it has
   * reached the retransmit limit. O(1) expected. Source: feedback and counters in Demers et al.
   * (1987) §1.4, but without a response from the receiver.
   *
   * @param worth - how many of our transmits this replaces, a whole number >= 0.
   * @param leastTransmits - has no effect if the rumour was sent less often than this; default 0.
   * @returns whether it had an effect.
   * @throws {RangeError} if `worth` is not a whole number >= 0.
   */
  overhear(key: string, worth: number, leastTransmits: number = 0): boolean {
    checkInteger("worth", worth, 0);
    const item = this.#named.get(key);
    if (item === undefined || item.transmits < leastTransmits) return false;
    item.credit += worth;
    return true;
  }

  /**
   * Drops broadcasts until at most `keep` remain, starting with the most transmitted, then the
   * smallest, then the oldest. O(p · log n) for p dropped broadcasts.
   *
   * @throws {RangeError} if `keep` is negative or not a number.
   */
  prune(keep: number): void {
    if (!(keep >= 0)) throw new RangeError(`keep must be >= 0, got ${keep}`);
    notifyAll({ items: this.#removeLast(keep), reason: "pruned" });
  }

  /**
   * Removes the broadcast with this key, and calls its `finished` with `invalidated`. O(log n).
   *
   * @returns whether there was one.
   */
  remove(key: string): boolean {
    const item = this.#named.get(key);
    if (item === undefined) return false;
    this.#remove(item);
    notifyAll({ items: [item], reason: "invalidated" });
    return true;
  }

  /** Removes all broadcasts, and calls each `finished` with `reset`, in send order. */
  reset(): void {
    const items = this.#tiers.flatMap((tier) => [...tier]);
    this.#tiers.length = 0;
    this.#named.clear();
    this.#unnamed.clear();
    this.#size = 0;
    notifyAll({ items, reason: "reset" });
  }

  /**
   * Adds the credit of a rumour that is in no tier, and puts it into its new tier, or forgets it. @returns
   * false then.
   */
  #settleCredit(item: QueuedBroadcast, limit: number): boolean {
    item.transmits += item.credit;
    item.credit = 0;
    if (item.transmits < limit) {
      this.#tier(item.transmits).insert(item);
      return true;
    }
    this.#removeFromIndex(item);
    return false;
  }

  #replacedBy(broadcast: Broadcast): readonly QueuedBroadcast[] {
    const { key, invalidates } = broadcast;
    if (key !== undefined && key !== "") {
      const item = this.#named.get(key);
      return item === undefined ? NOTHING : [item];
    }
    if (invalidates === undefined || this.#unnamed.size === 0) return NOTHING;
    return [...this.#unnamed].filter((item) => broadcast.invalidates?.(item.broadcast) === true);
  }

  #removeLast(keep: number): readonly QueuedBroadcast[] {
    if (this.#size <= keep) return NOTHING;
    const removed: QueuedBroadcast[] = [];
    while (this.#size - removed.length > keep) {
      const tier = this.#tiers.at(-1);
      if (tier === undefined) throw new InvariantError(`${this.#size} broadcasts are in no tier`);
      const excess = Math.ceil(this.#size - removed.length - keep);
      for (const item of tier.removeLast(excess)) removed.push(item);
      this.#dropEmptyTiers();
    }
    if (removed.length > this.#size / 2) this.#rebuildIndex(removed);
    else for (const item of removed) this.#removeFromIndex(item);
    return removed;
  }

  /**
   * Fills the map again with the few that stay. This is much faster than deleting most keys of a large map.
   */
  #rebuildIndex(removed: readonly QueuedBroadcast[]): void {
    for (const item of removed) if (item.isUnnamed) this.#unnamed.delete(item);
    this.#size -= removed.length;
    this.#named.clear();
    for (const tier of this.#tiers) {
      for (const item of tier) {
        if (item.name !== undefined) this.#named.set(item.name, item);
      }
    }
  }

  #remove(item: QueuedBroadcast): void {
    this.#removeKeepingKey(item);
    if (item.name !== undefined) this.#named.delete(item.name);
  }

  /** Removes an item, but not its name. The caller must delete the name or give it to another item. */
  #removeKeepingKey(item: QueuedBroadcast): void {
    this.#tiers[item.transmits]?.remove(item);
    if (item.isUnnamed) this.#unnamed.delete(item);
    this.#size -= 1;
    this.#dropEmptyTiers();
  }

  /** Removes an item that is in no tier any more from the maps. */
  #removeFromIndex(item: QueuedBroadcast): void {
    if (item.name !== undefined) this.#named.delete(item.name);
    if (item.isUnnamed) this.#unnamed.delete(item);
    this.#size -= 1;
  }

  #tier(transmits: number): TransmitTier {
    let tier = this.#tiers[transmits];
    while (tier === undefined) {
      this.#tiers.push(new TransmitTier());
      tier = this.#tiers[transmits];
    }
    return tier;
  }

  /** Removes empty tiers at the end, so that the last rumour in order is always in the last tier. */
  #dropEmptyTiers(): void {
    while (this.#tiers.at(-1)?.size === 0) this.#tiers.pop();
  }
}

function checkInteger(name: string, value: number, least: number): void {
  if (Number.isSafeInteger(value) && value >= least) return;
  throw new RangeError(`${name} must be an integer >= ${least}, got ${value}`);
}

const NOTHING: readonly QueuedBroadcast[] = Object.freeze([]);

/** Rumours that have left the queue for the same reason. */
interface FinishedBatch {
  readonly items: readonly QueuedBroadcast[];
  readonly reason: FinishReason;
}

/**
 * Calls all `finished` hooks, even if one of them throws. Otherwise one error would make other callers wait
 * for ever. The first error is thrown at the end.
 */
function notifyAll(...endings: readonly FinishedBatch[]): void {
  const errors: unknown[] = [];
  for (const { items, reason } of endings) {
    for (const item of items) {
      try {
        item.broadcast.finished?.(reason);
      } catch (error) {
        errors.push(error);
      }
    }
  }
  if (errors.length > 0) throw errors[0];
}

function checkPacketSpace(overheadBytes: number, limitBytes: number): void {
  if (!(overheadBytes >= 0)) {
    throw new RangeError(`overheadBytes must be >= 0, got ${overheadBytes}`);
  }
  if (Number.isNaN(Number(limitBytes))) {
    throw new RangeError(`limitBytes must be a number, got ${limitBytes}`);
  }
  const isHeaderSized = limitBytes >= 0 && limitBytes <= SWAPPED.maxLimitBytes;
  if (overheadBytes >= SWAPPED.minOverheadBytes && isHeaderSized) {
    throw new RangeError(
      `overheadBytes (${overheadBytes}) and limitBytes (${limitBytes}) appear to be swapped: ` +
        "pass the overhead per message first, then the packet size",
    );
  }
}
