/**
 * A Lamport clock with overflow protection. Its value is the next time to use. The counterpart in
 * HashiCorp Serf is `lamport.go`.
 *
 * Deviation: HashiCorp Serf accepts any time, so one message with time 2^64 − 1 wraps its clock to
 * 0, and peers then ignore its messages as stale. Here every member accepts all times up to
 * `MAX_UNCHECKED_TIME`, regardless of its own clock, so that a jump cannot split the cluster. Above
 * that value, the clock advances only in steps too small to cause an overflow in practice.
 * Source: Serf specification §20 item 20.
 *
 * Source: Serf specification §4; Lamport, "Time, Clocks, and the Ordering of Events", 1978.
 */
import type { LamportTime } from "../serf-event.ts";

/** The greatest Lamport time. */
export const MAX_LAMPORT_TIME: LamportTime = 2n ** 64n - 1n;
/** Larger jumps are implausible: counting this far takes eight years at 4,000 messages a second. */
export const CLOCK_JUMP_THRESHOLD: bigint = 2n ** 40n;
/** Times up to this value are always accepted. */
export const MAX_UNCHECKED_TIME: LamportTime = 2n ** 62n;
/**
 * The largest step above `MAX_UNCHECKED_TIME`. Reaching `IMPOSSIBLE_TIME` takes 2^38 such steps.
 */
export const STEP_LIMIT: bigint = 2n ** 24n;
/** The step limit for messages that are not gossiped. It is well within the query dedup window. */
const UNICAST_STEP_LIMIT = 64n;
/**
 * Times at or above this value are rejected, whether they come from a peer or from the snapshot.
 */
export const IMPOSSIBLE_TIME: LamportTime = 2n ** 63n;
/**
 * The highest time that a joining member adopts from its cluster. It leaves room for later steps.
 */
const MAX_JOIN_TIME: LamportTime = (MAX_UNCHECKED_TIME + IMPOSSIBLE_TIME) / 2n;

/** Where a witnessed time came from. See `LamportClock.witness`. */
export type TimeSource = "message" | "private" | "state" | "join";

/** One of the three clocks of a member: of intents, of user events, or of queries. */
export class LamportClock {
  #time: LamportTime = 0n;

  /** The next time to use. It is 0 at first, so a member increments once when it starts. */
  get time(): LamportTime {
    return this.#time;
  }

  /** Adds one. @returns the new time. */
  increment(): LamportTime {
    this.#time += 1n;
    return this.#time;
  }

  /**
   * Advances the clock past a time received from a peer.
   *
   * @param source - matters only above `MAX_UNCHECKED_TIME`, where a message that reaches a single
   *   member must not move that member's clock far ahead of the cluster. `private` (a message that
   *   is not gossiped) allows only a small step. `join` (the response to a local join) allows a
   *   jump to `MAX_JOIN_TIME`. `state` (any other push/pull) does not advance the clock.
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

  /** Like `witness`, for a time from this member's own snapshot. */
  restore(saved: LamportTime): boolean {
    if (saved >= IMPOSSIBLE_TIME) return false;
    if (saved >= this.#time) this.#time = saved + 1n;
    return true;
  }
}
