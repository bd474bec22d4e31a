/**
 * A Lamport clock with overflow protection. Its value is the next time to use. The counterpart in
 * HashiCorp Serf is `lamport.go`.
 *
 * Deviation: HashiCorp Serf accepts any time. One message with time 2^64 − 1 therefore wraps a
 * member's clock to 0, and peers then ignore that member's messages as stale. Here a clock may jump
 * freely only up to `MAX_UNCHECKED_TIME`. This limit is the same for all members, so they always
 * agree on whether such a jump is valid. Above the limit, a clock advances only in steps too small
 * to cause an overflow in practice. Source: Serf specification §20 item 20.
 *
 * Source: Serf specification §4; Lamport, "Time, Clocks, and the Ordering of Events", 1978.
 */
import type { LamportTime } from "../serf-event.ts";

/** The greatest Lamport time. */
export const MAX_LAMPORT_TIME: LamportTime = 2n ** 64n - 1n;
/**
 * A clock jump larger than this is reported as implausible. Counting this far would take eight
 * years at 4,000 messages a second.
 */
export const CLOCK_JUMP_THRESHOLD: bigint = 2n ** 40n;
/** Received Lamport times up to this value are always accepted, however far the clock must jump. */
export const MAX_UNCHECKED_TIME: LamportTime = 2n ** 62n;
/**
 * The largest step by which one received time may advance the clock once it is above
 * `MAX_UNCHECKED_TIME`. It takes 2^38 such steps to reach `IMPOSSIBLE_TIME`.
 */
export const STEP_LIMIT: bigint = 2n ** 24n;
/**
 * The largest step by which a message that is not gossiped may advance a clock above
 * `MAX_UNCHECKED_TIME`. Only the receiver sees such a message, so a large step would put its clock
 * far ahead of the cluster. Other members' queries would then fall outside its deduplication
 * window, and be rejected as too old.
 */
const UNICAST_STEP_LIMIT = 64n;
/**
 * Times at or above this value are rejected, whether they come from a peer or from the snapshot.
 */
export const IMPOSSIBLE_TIME: LamportTime = 2n ** 63n;
/**
 * The highest time that a joining member's clock can jump to when it catches up with the cluster.
 * It leaves room for the clock to keep advancing before it reaches `IMPOSSIBLE_TIME`.
 */
const MAX_JOIN_TIME: LamportTime = (MAX_UNCHECKED_TIME + IMPOSSIBLE_TIME) / 2n;

/**
 * Where a received Lamport time came from:
 *
 * - `message`: a gossiped message.
 * - `private`: a message that is not gossiped.
 * - `join`: the response to this member's join.
 * - `state`: any other push/pull.
 */
export type TimeSource = "message" | "private" | "state" | "join";

/** A Lamport clock. Each member has three: one each for intents, user events and queries. */
export class LamportClock {
  #time: LamportTime = 0n;

  /** The Lamport time for the next message. It starts at 0, and `Serf.start` increments it once. */
  get time(): LamportTime {
    return this.#time;
  }

  /** Advances the clock by one, and returns the new time. */
  increment(): LamportTime {
    this.#time += 1n;
    return this.#time;
  }

  /**
   * Advances the clock past a time received from a peer.
   *
   * The source matters only for times above `MAX_UNCHECKED_TIME`. In that range, a message that
   * reaches only one member must not move that member's clock far ahead of the cluster:
   *
   * - `message` (gossiped) allows a step of `STEP_LIMIT`.
   * - `private` (not gossiped) allows only a step of `UNICAST_STEP_LIMIT`.
   * - `join` (the response to this member's join) allows a jump up to `MAX_JOIN_TIME`.
   * - `state` (any other push/pull) does not advance the clock.
   *
   * @returns whether the time was accepted.
   */
  witness(seen: LamportTime, source: TimeSource = "message"): boolean {
    if (seen < this.#time) return true;
    if (seen > MAX_UNCHECKED_TIME) {
      if (source === "private" && seen - this.#time > UNICAST_STEP_LIMIT) return false;
      const step = seen - (this.#time > MAX_UNCHECKED_TIME ? this.#time : MAX_UNCHECKED_TIME);
      if (step > STEP_LIMIT && !(source === "join" && seen <= MAX_JOIN_TIME)) return false;
      if (source === "state") return true;
    }
    return this.restore(seen);
  }

  /**
   * Advances the clock past a time from this member's own snapshot, with no limit on the step.
   * Returns false if the time is `IMPOSSIBLE_TIME` or later.
   */
  restore(saved: LamportTime): boolean {
    if (saved >= IMPOSSIBLE_TIME) return false;
    if (saved >= this.#time) this.#time = saved + 1n;
    return true;
  }
}
