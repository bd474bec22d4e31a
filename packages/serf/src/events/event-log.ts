/**
 * The user events that this member remembers: to recognise copies, and to give them to members that lack them.
 *
 * An event is kept for `HISTORY_MS`, and after that for as long as it is within the last `slotCount` Lamport
 * times. If the bytes reach their limit, it goes sooner. Events are forgotten in the order of their times, and
 * everything up to a forgotten time is refused from then on. So nothing is delivered twice.
 *
 * Deviation: the reference remembers only the last 512 Lamport times, which at a thousand events per second is
 * half a second. It does not limit their bytes.
 *
 * Source: Serf specification §9.
 */
import { decodeName, encodeName } from "@x/swim/wire";
import { eventBytes } from "../core/event-bytes.ts";
import type { LamportTime } from "../serf-event.ts";
import type { RecentUserEvent, RecentUserEvents, UserEventMessage } from "../wire/message.ts";
import type { TimeRange } from "../wire/repair-codec.ts";

/** How long every event is remembered, if there is room. */
export const HISTORY_MS = 60_000;
/** A full log frees this share at once, so that it need not be sorted for each new event. */
const FREED_SHARE = 1 / 16;
/** The most bytes of events in a push/pull, each with this overhead. */
const STATE_BYTES_LIMIT = 8 * 1_048_576;
const STATE_EVENT_OVERHEAD_BYTES = 64;

/** A remembered event. */
export interface LoggedEvent {
  readonly lamportTime: LamportTime;
  /** Time, name and payload as one text, which needs less memory than a byte array. Equal for equal events. */
  readonly key: string;
  /** Where the payload begins in `key`; -1 for a nil payload. */
  readonly payloadIndex: number;
  readonly name: string;
  readonly coalesce: boolean;
  /** A hash of `key` that all members compute alike; 48 bits. */
  readonly fingerprint: number;
  /** See `eventBytes`. */
  readonly bytes: number;
  readonly receivedMs: number;
}

/** `before-minimum`: older than what this member wants to hear. `too-old`: not later than a forgotten event. */
export type LogOutcome =
  | { readonly verdict: "new" | "duplicate"; readonly event: LoggedEvent }
  | { readonly verdict: "before-minimum" | "too-old" };

/** See the head of this file. */
export class EventLog {
  readonly #slotCount: number;
  readonly #bytesLimit: number;
  readonly #byKey = new Map<string, LoggedEvent>();
  /** Sorted only when it is read, because events may arrive in any order. */
  readonly #events: LoggedEvent[] = [];
  #isSorted = true;
  #bytes = 0;
  #minimumTime: LamportTime = 0n;
  #forgottenBelow: LamportTime = 0n;
  #lastReceivedMs = -Infinity;

  constructor(limits: { readonly slotCount: number; readonly bytesLimit: number }) {
    this.#slotCount = limits.slotCount;
    this.#bytesLimit = limits.bytesLimit;
  }

  /** The bytes of all remembered events: at most the limit, or those of a single event. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The time at which this member has begun to hear events. */
  get minimumTime(): LamportTime {
    return this.#minimumTime;
  }

  /** The earliest time that is still accepted. */
  get floor(): LamportTime {
    return this.#minimumTime > this.#forgottenBelow ? this.#minimumTime : this.#forgottenBelow;
  }

  /** When the last new event came. */
  get lastReceivedMs(): number {
    return this.#lastReceivedMs;
  }

  /** All remembered events, by time, and those of one time in the order of arrival. */
  get events(): readonly LoggedEvent[] {
    if (!this.#isSorted) this.#events.sort(byLamportTime);
    this.#isSorted = true;
    return this.#events;
  }

  /** Refuses everything earlier than `lamportTime` from now on; never lowers the minimum. */
  raiseMinimumTime(lamportTime: LamportTime): void {
    if (lamportTime > this.#minimumTime) this.#minimumTime = lamportTime;
  }

  /** Decides about an event, and remembers a new one. */
  admit(message: UserEventMessage, nowMs: number): LogOutcome {
    const { coalesce, lamportTime, name, payload } = message;
    if (lamportTime < this.#minimumTime) return { verdict: "before-minimum" };
    if (lamportTime < this.#forgottenBelow) return { verdict: "too-old" };
    // The length separates name and payload. A nil payload equals an empty one.
    const head = `${lamportTime} ${name.length} ${name}`;
    const key = payload === undefined ? head : head + decodeName(payload);
    const known = this.#byKey.get(key);
    if (known !== undefined) return { verdict: "duplicate", event: known };

    const bytes = eventBytes(message);
    if (this.#bytes + bytes > this.#bytesLimit) {
      this.#forgetWhile(() => this.#bytes + bytes > this.#bytesLimit * (1 - FREED_SHARE));
      if (lamportTime < this.#forgottenBelow) return { verdict: "too-old" };
    }
    if (lamportTime < (this.#events.at(-1)?.lamportTime ?? 0n)) this.#isSorted = false;
    const event = {
      lamportTime,
      key,
      payloadIndex: payload === undefined ? -1 : head.length,
      name,
      coalesce,
      fingerprint: fingerprintOf(key),
      bytes,
      receivedMs: nowMs,
    };
    this.#events.push(event);
    this.#byKey.set(key, event);
    this.#bytes += bytes;
    this.#lastReceivedMs = Math.max(this.#lastReceivedMs, nowMs);
    return { verdict: "new", event };
  }

  /** Forgets what is old enough. @returns whether a later call may forget more, even without new events. */
  forgetOld(clockTime: LamportTime, nowMs: number): boolean {
    const windowStart = clockTime - BigInt(this.#slotCount);
    this.#forgetWhile(
      ({ lamportTime, receivedMs }) => lamportTime < windowStart && nowMs - receivedMs > HISTORY_MS,
    );
    return (this.events[0]?.lamportTime ?? windowStart) < windowStart;
  }

  /** The events of these times, in order. */
  within({ first, last }: TimeRange): readonly LoggedEvent[] {
    const { events } = this;
    return events.slice(countBefore(events, first), countBefore(events, last + 1n));
  }

  /**
   * The events of the last `slotCount` times as a push/pull carries them: one slot for each time, in a ring.
   *
   * @param afterMs - leaves out the events that were not received after this moment.
   */
  recentSlots(clockTime: LamportTime, afterMs?: number): readonly (RecentUserEvents | undefined)[] {
    const slotCount = BigInt(this.#slotCount);
    const recent = this.within({ first: clockTime - slotCount, last: clockTime }).filter(
      ({ receivedMs }) => afterMs === undefined || receivedMs > afterMs,
    );
    let freeBytes = STATE_BYTES_LIMIT;
    const tooMany = recent.findLastIndex(({ bytes }) => {
      freeBytes -= bytes - eventBytes({ name: "" }) + STATE_EVENT_OVERHEAD_BYTES;
      return freeBytes < 0;
    });
    type Slot = { readonly lamportTime: LamportTime; readonly events: RecentUserEvent[] };
    const slots = Array<Slot | undefined>(this.#slotCount).fill(undefined);
    for (const event of recent.slice(tooMany + 1)) {
      const { lamportTime, name, payload } = messageOf(event);
      const slot = (slots[Number(lamportTime % slotCount)] ??= { lamportTime, events: [] });
      slot.events.push({ name, payload });
    }
    return slots;
  }

  /** Forgets the earliest times, each with all its events. */
  #forgetWhile(isUnwanted: (event: LoggedEvent) => boolean): void {
    let count = 0;
    for (const event of this.events) {
      if (event.lamportTime >= this.#forgottenBelow && !isUnwanted(event)) break;
      this.#forgottenBelow = event.lamportTime + 1n;
      this.#byKey.delete(event.key);
      this.#bytes -= event.bytes;
      count += 1;
    }
    this.#events.splice(0, count);
  }
}

/** A remembered event as it was received. */
export function messageOf(event: LoggedEvent): UserEventMessage {
  const { coalesce, key, lamportTime, name, payloadIndex } = event;
  const payload = payloadIndex < 0 ? undefined : encodeName(key.slice(payloadIndex));
  return { kind: "user-event", lamportTime, name, payload, coalesce };
}

/** Compares for `sort`: earlier times first. */
export function byLamportTime(a: Timed, b: Timed): number {
  return a.lamportTime < b.lamportTime ? -1 : Number(a.lamportTime > b.lamportTime);
}

/** How many of these sorted items have an earlier time. O(log n). */
export function countBefore(items: readonly Timed[], lamportTime: LamportTime): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((items[middle]?.lamportTime ?? lamportTime) < lamportTime) low = middle + 1;
    else high = middle;
  }
  return low;
}

interface Timed {
  readonly lamportTime: LamportTime;
}

/**
 * Two hashes of 32 bits with different multipliers; 16 bits of the second are used. It is part of the wire among
 * our members. It need not resist forgery: whoever can send events can disturb them more simply.
 */
function fingerprintOf(key: string): number {
  let [low, high] = [0x811c_9dc5, 0x9e37_79b9];
  for (let index = 0; index < key.length; index += 1) {
    const unit = key.charCodeAt(index);
    low = stir(low ^ unit, 0x85eb_ca6b);
    high = stir(high ^ unit, 0xc2b2_ae35);
  }
  return (stir(low, 0xc2b2_ae35) >>> 0) + (stir(high, 0x85eb_ca6b) >>> 16) * 2 ** 32;
}

function stir(hash: number, multiplier: number): number {
  const product = Math.imul(hash, multiplier);
  return product ^ (product >>> 15);
}
