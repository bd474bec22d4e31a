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
/**
 * Refused acks also raise the level, up to this limit. A sustained flood of queries therefore gets no
 * hidden acks at all, which matters because its responses alone may saturate the requester.
 */
const OVERFLOW_ACKS = 128;

/** A leaky bucket of the hidden acks that this member expects. */
export class HiddenAckLimiter {
  #emptyAtMs = -Infinity;

  /**
   * Returns whether a query may request `ackCount` hidden acks, and adds them to the bucket.
   * An empty bucket admits any number, so that queries are also protected in a large cluster.
   */
  admit(ackCount: number, nowMs: number): boolean {
    const level = Math.max(0, this.#emptyAtMs - nowMs) * ACKS_PER_MS;
    const isAdmitted = level === 0 || level + ackCount <= BURST_ACKS;
    const limit = isAdmitted ? Infinity : Math.max(level, OVERFLOW_ACKS);
    this.#emptyAtMs = nowMs + Math.min(level + ackCount, limit) / ACKS_PER_MS;
    return isAdmitted;
  }

  /** Empties the bucket. */
  reset(): void {
    this.#emptyAtMs = -Infinity;
  }
}
