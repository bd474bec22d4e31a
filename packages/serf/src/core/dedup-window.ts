/**
 * Decides whether a user event or a query is new, for a window of recent Lamport times.
 *
 * The window is a ring with one slot for each recent Lamport time. A slot holds everything seen at
 * that time. Different items may share a time; the same item at the same time is delivered once.
 * Items older than the window are refused, since nobody knows any more whether they were seen.
 *
 * Deviation: the reference limits the number of times, but not how much one time may hold. Here all
 * items together have a `weightLimit`. To free memory the oldest times are forgotten and refused
 * from then on, so nothing is delivered twice.
 *
 * Source: Serf specification §9, §10.2.
 */
import { decodeName } from "@x/swim/wire";
import type { LamportTime } from "../serf-event.ts";
import type { RecentUserEvent, RecentUserEvents } from "../wire/message.ts";

/**
 * Only a `new` item is delivered and passed on. `before-minimum`: older than what this member wants
 * to hear. `too-old`: older than the window or what was forgotten. `full`: no memory left for this
 * time.
 */
export type DedupVerdict = "new" | "duplicate" | "before-minimum" | "too-old" | "full";

export interface WindowLimits {
  /** How many Lamport times are remembered; the reference's EventBuffer and QueryBuffer, 512. */
  readonly slotCount: number;
  /** Limit for the total weight of all remembered items. */
  readonly weightLimit: number;
}

interface Slot<Item> {
  readonly lamportTime: LamportTime;
  weight: number;
  /** In order of arrival. */
  readonly items: Item[];
  /** The position of each item, by its key. Only known once something has come twice at this time. */
  positions: Map<string | number, number> | undefined;
}

/** A window of recent Lamport times. */
export class DedupWindow<Item> {
  readonly #weightLimit: number;
  readonly #keyOf: (item: Item) => string | number;
  readonly #weigh: (item: Item) => number;
  readonly #slots: (Slot<Item> | undefined)[] = [];
  #weight = 0;
  #minimumTime: LamportTime = 0n;
  #forgottenBelow: LamportTime = 0n;
  #position = 0;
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

  /** The remembered items: one element for each slot of the ring, `undefined` for an empty one. */
  get slots(): readonly (Readonly<Slot<Item>> | undefined)[] {
    return this.#slots;
  }

  /**
   * After `admit` has found an item new or a duplicate: how many others came before it at its Lamport time.
   * Time and position identify the item.
   */
  get position(): number {
    return this.#position;
  }

  /** Refuses everything earlier than `lamportTime` from now on; never lowers the minimum. */
  raiseMinimumTime(lamportTime: LamportTime): void {
    if (lamportTime > this.#minimumTime) this.#minimumTime = lamportTime;
  }

  /** Decides about an item, and remembers a new one. `clockTime` is later than `lamportTime`. */
  admit(lamportTime: LamportTime, item: Item, clockTime: LamportTime): DedupVerdict {
    if (lamportTime < this.#minimumTime) return "before-minimum";
    if (lamportTime < clockTime - this.#slotCount) return "too-old";
    if (lamportTime < this.#forgottenBelow) return "too-old";

    const slotIndex = this.#indexOf(lamportTime);
    const found = this.#slots[slotIndex];
    if (found?.lamportTime !== lamportTime) this.#forget(slotIndex);
    else {
      found.positions ??= new Map(found.items.map((each, index) => [this.#keyOf(each), index]));
      this.#position = found.positions.get(this.#keyOf(item)) ?? -1;
      if (this.#position >= 0) return "duplicate";
    }

    const weight = this.#weigh(item);
    if (!this.#makeRoom(weight, lamportTime)) return "full";
    const slot = this.#slots[slotIndex];
    this.#position = slot?.items.length ?? 0;
    if (slot === undefined) {
      // `push` would give an empty array room for 17 items.
      this.#slots[slotIndex] = { lamportTime, weight, items: [item], positions: undefined };
    } else {
      slot.items.push(item);
      slot.positions?.set(this.#keyOf(item), this.#position);
      slot.weight += weight;
    }
    this.#weight += weight;
    return "new";
  }

  /** Whether a time from `first` to before `end` has no item, although one would be accepted. O(slots). */
  hasGap(first: LamportTime, end: LamportTime, clockTime: LamportTime): boolean {
    const limits = [this.#minimumTime, this.#forgottenBelow, clockTime - this.#slotCount];
    const oldest = limits.reduce((time, limit) => (limit > time ? limit : time), first);
    for (let time = oldest; time < end; time += 1n) {
      if (this.#slots[this.#indexOf(time)]?.lamportTime !== time) return true;
    }
    return false;
  }

  /** Forgets times earlier than `lamportTime`, oldest first, until `weight` more fits. */
  #makeRoom(weight: number, lamportTime: LamportTime): boolean {
    while (this.#weight + weight > this.#weightLimit) {
      let oldestTime = lamportTime;
      for (const slot of this.#slots) {
        if (slot !== undefined && slot.lamportTime < oldestTime) oldestTime = slot.lamportTime;
      }
      if (oldestTime === lamportTime) return false;
      this.#forgottenBelow = oldestTime + 1n;
      this.#forget(this.#indexOf(oldestTime));
    }
    return true;
  }

  #forget(slotIndex: number): void {
    this.#weight -= this.#slots[slotIndex]?.weight ?? 0;
    this.#slots[slotIndex] = undefined;
  }

  #indexOf(lamportTime: LamportTime): number {
    return Number(lamportTime % this.#slotCount);
  }
}

/** Memory for an event besides its name and payload: map entry, objects, key. */
const EVENT_OVERHEAD_BYTES = 64;

/** The window of recent user events; the weight is about their bytes. Push/pull sends it too. */
export function createUserEventWindow(limits: WindowLimits): DedupWindow<RecentUserEvent> {
  const weigh = ({ name, payload }: RecentUserEvent): number =>
    name.length + (payload?.length ?? 0) + EVENT_OVERHEAD_BYTES;
  return new DedupWindow(limits, userEventKey, weigh);
}

/** The key of an event. Equal events of one Lamport time have equal keys. */
function userEventKey({ name, payload }: RecentUserEvent): string {
  // The length separates name and payload. A nil payload equals an empty one.
  return `${name.length}:${name}${payload === undefined ? "" : decodeName(payload)}`;
}

/** The recent user events in the form that a push/pull carries. */
export function recentUserEvents(
  window: DedupWindow<RecentUserEvent>,
): readonly (RecentUserEvents | undefined)[] {
  return window.slots.map((slot) => slot && { lamportTime: slot.lamportTime, events: slot.items });
}
