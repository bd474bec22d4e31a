/**
 * Limits hidden acks, which a query requests only so that a retransmission cannot run it twice
 * (`retransmission.ts`).
 *
 * Every matching member acks, even if it has no handler for the query. In a burst of queries, these
 * acks would crowd the responses out of the requester's socket buffer.
 */

/** The capacity in acks. Linux's default socket buffer holds a few hundred small datagrams. */
const BURST_ACKS = 64;
const ACKS_PER_MS = 1;

/** A leaky bucket of the hidden acks that this member expects. */
export class HiddenAckLimiter {
  #emptyAtMs = -Infinity;

  /**
   * Returns whether a query may request `ackCount` hidden acks, and if so adds them to the bucket.
   * An empty bucket admits any number, so that queries are also protected in a large cluster.
   */
  admit(ackCount: number, nowMs: number): boolean {
    const level = Math.max(0, this.#emptyAtMs - nowMs) * ACKS_PER_MS;
    if (level > 0 && level + ackCount > BURST_ACKS) return false;
    this.#emptyAtMs = nowMs + (level + ackCount) / ACKS_PER_MS;
    return true;
  }

  /** Empties the bucket. */
  reset(): void {
    this.#emptyAtMs = -Infinity;
  }
}
