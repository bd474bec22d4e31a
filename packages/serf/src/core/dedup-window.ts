/**
 * Sliding-window deduplication of queries, like `queryBuffer` in HashiCorp Serf's `serf.go`.
 *
 * The window is a ring buffer with one slot per recent Lamport time. Each slot holds the keys of
 * all items seen at that time. Items older than the window are rejected, because they can no longer
 * be checked for duplicates.
 *
 * Deviation: HashiCorp Serf limits the number of slots but not their size. Here each item has a
 * weight, and `weightLimit` bounds the total weight. When that limit is reached, the oldest slots
 * are evicted. From then on, any item with the Lamport time of an evicted slot is rejected, so
 * nothing is delivered twice.
 *
 * Source: Serf specification §10.2.
 */
import type { LamportTime } from "../serf-event.ts";

/**
 * The result of `admit`. Only a `new` item is delivered and rebroadcast.
 *
 * - `before-minimum`: the item predates the time passed to `raiseMinimumTime`.
 * - `too-old`: the item predates the window, or its slot was evicted.
 * - `full`: the item does not fit within the weight limit.
 */
export type DedupVerdict = "new" | "duplicate" | "before-minimum" | "too-old" | "full";

export interface WindowLimits {
  /** The number of Lamport times in the window. HashiCorp Serf's `QueryBuffer` defaults to 512. */
  readonly slotCount: number;
  /** The maximum total weight of all remembered items, as measured by the `weigh` callback. */
  readonly weightLimit: number;
}

interface Slot {
  readonly lamportTime: LamportTime;
  weight: number;
  readonly keys: Set<string | number>;
}

/** Detects duplicates by remembering the items seen at each recent Lamport time. */
export class DedupWindow<Item> {
  readonly #weightLimit: number;
  readonly #keyOf: (item: Item) => string | number;
  readonly #weigh: (item: Item) => number;
  readonly #slots: (Slot | undefined)[] = [];
  #weight = 0;
  #minimumTime: LamportTime = 0n;
  #evictedBelow: LamportTime = 0n;
  readonly #slotCount: bigint;

  /**
   * @param keyOf - returns an item's key. Items with the same key and Lamport time are duplicates.
   * @param weigh - returns how much an item counts towards `weightLimit`. Must be positive.
   */
  constructor(
    { slotCount, weightLimit }: WindowLimits,
    keyOf: (item: Item) => string | number,
    weigh: (item: Item) => number,
  ) {
    this.#weightLimit = weightLimit;
    this.#keyOf = keyOf;
    this.#weigh = weigh;
    this.#slotCount = BigInt(slotCount);
    // Use a loop, because `Array.from` is twenty times slower before JIT compilation.
    for (let slot = 0; slot < slotCount; slot += 1) this.#slots.push(undefined);
  }

  /** Total weight of all remembered items; at most `weightLimit`. */
  get weight(): number {
    return this.#weight;
  }

  /** Rejects items earlier than `lamportTime` from now on. The minimum never decreases. */
  raiseMinimumTime(lamportTime: LamportTime): void {
    if (lamportTime > this.#minimumTime) this.#minimumTime = lamportTime;
  }

  /**
   * Checks whether an item is new, and remembers it if so.
   *
   * @param clockTime - the current value of the local Lamport clock, which is the end of the
   *   window. It must be greater than `lamportTime`.
   */
  admit(lamportTime: LamportTime, item: Item, clockTime: LamportTime): DedupVerdict {
    if (lamportTime < this.#minimumTime) return "before-minimum";
    if (lamportTime < clockTime - this.#slotCount) return "too-old";
    if (lamportTime < this.#evictedBelow) return "too-old";

    const slotIndex = this.#indexOf(lamportTime);
    if (this.#slots[slotIndex]?.lamportTime !== lamportTime) this.#evictSlot(slotIndex);
    const key = this.#keyOf(item);
    if (this.#slots[slotIndex]?.keys.has(key) === true) return "duplicate";

    const weight = this.#weigh(item);
    if (!this.#makeRoom(weight, lamportTime)) return "full";
    const slot = (this.#slots[slotIndex] ??= { lamportTime, weight: 0, keys: new Set() });
    slot.keys.add(key);
    slot.weight += weight;
    this.#weight += weight;
    return "new";
  }

  /** Evicts slots earlier than `lamportTime`, oldest first, until an item of this weight fits. */
  #makeRoom(weight: number, lamportTime: LamportTime): boolean {
    while (this.#weight + weight > this.#weightLimit) {
      let oldestTime = lamportTime;
      for (const slot of this.#slots) {
        if (slot !== undefined && slot.lamportTime < oldestTime) oldestTime = slot.lamportTime;
      }
      if (oldestTime === lamportTime) return false;
      this.#evictedBelow = oldestTime + 1n;
      this.#evictSlot(this.#indexOf(oldestTime));
    }
    return true;
  }

  #evictSlot(slotIndex: number): void {
    this.#weight -= this.#slots[slotIndex]?.weight ?? 0;
    this.#slots[slotIndex] = undefined;
  }

  #indexOf(lamportTime: LamportTime): number {
    return Number(lamportTime % this.#slotCount);
  }
}
