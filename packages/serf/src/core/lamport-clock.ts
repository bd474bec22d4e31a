/**
 * A Lamport clock. Its value is the next time to use, and is always later than every time this
 * member has believed.
 *
 * Deviation: the reference accepts any time. One message with time 2^64 − 1 wraps its clock to 0,
 * and from then on the other members ignore its news as too old. Here all members believe every
 * time up to `FREE_TIME`, wherever their own clock stands, so a jump cannot divide them. Above it a
 * clock moves only in steps that are too small ever to reach the end.
 * Source: Serf specification §20 item 20.
 *
 * Source: Serf specification §4; Lamport, "Time, Clocks, and the Ordering of Events", 1978.
 */
import type { LamportTime } from "../serf-event.ts";

/** The greatest Lamport time. */
export const MAX_LAMPORT_TIME: LamportTime = 2n ** 64n - 1n;
/** No honest count is this far ahead: it takes eight years at 4,000 messages a second. */
export const CLOCK_JUMP_THRESHOLD: bigint = 2n ** 40n;
/** Times up to this one are always believed. */
export const MAX_UNCHECKED_TIME: LamportTime = 2n ** 62n;
/** The longest step above `FREE_TIME`. It takes 2^38 of them to reach `IMPOSSIBLE_TIME`. */
export const STEP_LIMIT: bigint = 2n ** 24n;
/** The same for a message that is not passed on. It is well within the times for which queries are remembered. */
const UNICAST_STEP_LIMIT = 64n;
/** A clock that others have moved stays below this time. A snapshot with such a time is not believed. */
export const IMPOSSIBLE_TIME: LamportTime = 2n ** 63n;
/** A member that joins takes its cluster's times up to here, which leaves room for steps. */
const MAX_JOIN_TIME: LamportTime = (MAX_UNCHECKED_TIME + IMPOSSIBLE_TIME) / 2n;

/** What has brought a time. */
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
   * To be later than a time of another member.
   *
   * @param source - `join`: the answer to an own join. `state`: any other push/pull. It reaches only one member, so it
   *   takes no steps: they would carry that member away from the others. `private`: a message that is not passed on.
   *   For the same reason it takes only a step that the others can follow.
   * @returns whether the time is believed.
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

  /** As `witness`, for a time from this member's own snapshot. */
  restore(saved: LamportTime): boolean {
    if (saved >= IMPOSSIBLE_TIME) return false;
    if (saved >= this.#time) this.#time = saved + 1n;
    return true;
  }
}
