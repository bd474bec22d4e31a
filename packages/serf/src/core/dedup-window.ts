/**
 * Decides whether a query is new, for a window of recent Lamport times.
 *
 * The window is a ring with one slot for each recent Lamport time. A slot holds everything seen at
 * that time. Different items may share a time; the same item at the same time is delivered once.
 * Items older than the window are refused, since nobody knows any more whether they were seen.
 *
 * Deviation: the reference limits the number of times, but not how much one time may hold. Here all
 * items together have a `weightLimit`. To free memory the oldest times are forgotten and refused
 * from then on, so nothing is delivered twice.
 *
 * Source: Serf specification §10.2.
 */
import type { LamportTime } from "../serf-event.ts";

/**
 * Only a `new` item is delivered and passed on. `before-minimum`: older than what this member wants
 * to hear. `too-old`: older than the window or what was forgotten. `full`: no memory left for this
 * time.
 */
export type DedupVerdict = "new" | "duplicate" | "before-minimum" | "too-old" | "full";

export interface WindowLimits {
  /** How many Lamport times are remembered; the reference's QueryBuffer, 512. */
  readonly slotCount: number;
  /** Limit for the total weight of all remembered items. */
  readonly weightLimit: number;
}

interface Slot {
  readonly lamportTime: LamportTime;
  weight: number;
  readonly keys: Set<string | number>;
}

/** A window of recent Lamport times. */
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
   * @param keyOf - two items with equal keys at one Lamport time are the same item.
   * @param weigh - the weight of an item; positive.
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
    // A loop, because `Array.from` is twenty times slower until the code is compiled.
    for (let slot = 0; slot < slotCount; slot += 1) this.#slots.push(undefined);
  }

  /** Total weight of all remembered items; at most `weightLimit`. */
  get weight(): number {
    return this.#weight;
  }

  /** Refuses everything earlier than `lamportTime` from now on; never lowers the minimum. */
  raiseMinimumTime(lamportTime: LamportTime): void {
    if (lamportTime > this.#minimumTime) this.#minimumTime = lamportTime;
  }

  /** Decides about an item, and remembers a new one. `clockTime` is later than `lamportTime`. */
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

  /** Forgets times earlier than `lamportTime`, oldest first, until `weight` more fits. */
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
