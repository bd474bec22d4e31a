/**
 * Buffers the Lamport times of join and leave intents for members that have not joined or rejoined
 * yet. The counterpart in HashiCorp Serf is `recentIntents` in `serf.go`.
 *
 * Gossip may deliver an intent before SWIM reports the member. When the member appears, the
 * buffered time becomes its status time. The buffer also deduplicates intents, so that each is
 * forwarded once instead of circulating indefinitely.
 *
 * Deviation: HashiCorp Serf's buffer is unbounded, so an attacker can grow it with fake names. This
 * buffer rejects new names when it is full. It does not evict old names, because a duplicate of an
 * evicted intent would look new and be forwarded again.
 *
 * Source: Serf specification §5.3, §20 item 5.
 */
import type { LamportTime } from "../serf-event.ts";

/** The newest intent about one member. */
interface BufferedIntent {
  readonly lamportTime: LamportTime;
  /** The arrival time in milliseconds, on the monotonic clock. */
  readonly receivedMs: number;
}

/** Stores the latest intent for each member name. */
export class IntentBuffer {
  readonly #nameLimit: number;
  readonly #intents = new Map<string, BufferedIntent>();

  /** @param nameLimit - the maximum number of member names to buffer. */
  constructor(nameLimit: number) {
    this.#nameLimit = nameLimit;
  }

  /** The number of buffered intents. */
  get size(): number {
    return this.#intents.size;
  }

  /**
   * Stores an intent if it is newer than the member's buffered intent. The caller must not forward
   * the intent unless the result is `stored`, or it could circulate indefinitely.
   */
  upsert(name: string, lamportTime: LamportTime, nowMs: number): "stored" | "stale" | "full" {
    const known = this.#intents.get(name);
    if (known !== undefined && lamportTime <= known.lamportTime) return "stale";
    if (known === undefined && this.#intents.size >= this.#nameLimit) return "full";
    this.#intents.set(name, { lamportTime, receivedMs: nowMs });
    return "stored";
  }

  /** Returns the Lamport time of the member's buffered intent, or 0. The intent stays buffered. */
  timeOf(name: string): LamportTime {
    return this.#intents.get(name)?.lamportTime ?? 0n;
  }

  /** Removes intents received more than `timeoutMs` ago. */
  expire(nowMs: number, timeoutMs: number): void {
    for (const [name, { receivedMs }] of this.#intents) {
      if (nowMs - receivedMs > timeoutMs) this.#intents.delete(name);
    }
  }
}
