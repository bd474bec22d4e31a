/**
 * Remembers the times of intents about members that are not known yet, or not back yet.
 *
 * Gossip may deliver an intent before SWIM reports the member it is about. Its time is kept here,
 * and becomes that of the member when it appears. Only a newer intent is `stored`, so such an
 * intent is passed on once and does not circulate for ever.
 *
 * Deviation: the reference has no limit, and an attacker can choose the names. Here a new name is
 * refused when the buffer is full. Older names are not removed for it: the next copy of a removed
 * intent would look new and be passed on again. Source: Serf specification §20 item 5.
 *
 * Source: Serf specification §5.3.
 */
import type { LamportTime } from "../serf-event.ts";

/** The newest intent about one member. */
interface BufferedIntent {
  readonly lamportTime: LamportTime;
  /** When it arrived, in monotonic milliseconds. */
  readonly receivedMs: number;
}

/** The newest intent per name. */
export class IntentBuffer {
  readonly #nameLimit: number;
  readonly #intents = new Map<string, BufferedIntent>();

  /** @param nameLimit - how many names are remembered at most. */
  constructor(nameLimit: number) {
    this.#nameLimit = nameLimit;
  }

  /** How many names are remembered. */
  get size(): number {
    return this.#intents.size;
  }

  /** Keeps an intent if it is newer. @returns only a `stored` one may be passed on. */
  upsert(name: string, lamportTime: LamportTime, nowMs: number): "stored" | "stale" | "full" {
    const known = this.#intents.get(name);
    if (known !== undefined && lamportTime <= known.lamportTime) return "stale";
    if (known === undefined && this.#intents.size >= this.#nameLimit) return "full";
    this.#intents.set(name, { lamportTime, receivedMs: nowMs });
    return "stored";
  }

  /** The time of the newest intent about a name; 0 without one. Reading does not remove it. */
  timeOf(name: string): LamportTime {
    return this.#intents.get(name)?.lamportTime ?? 0n;
  }

  /** Removes intents that came more than `timeoutMs` ago. */
  expire(nowMs: number, timeoutMs: number): void {
    for (const [name, { receivedMs }] of this.#intents) {
      if (nowMs - receivedMs > timeoutMs) this.#intents.delete(name);
    }
  }
}
