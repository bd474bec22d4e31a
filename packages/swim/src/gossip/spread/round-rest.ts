/**
 * Regular rounds *rest* while the ring is *reliable*: no pings get lost, and all members forward along it.
 *
 * Rounds repair what the ring has missed. On a healthy network that is nearly nothing, but they would send four
 * times as many datagrams as the ring. So an event from the ring is repeated only on pings and acks, as in the
 * SWIM paper. A member that has missed it gets it with one of these, usually within a probe interval. Rounds send
 * what is left a few intervals after the last event.
 *
 * Benefit, in a simulation with 24 members and an event per second: 204 datagrams per member and minute instead
 * of 414, and 540 in the plain protocol.
 *
 * Deviation: in the reference, rounds run whenever there is news.
 */
import type { SwimOptions } from "../../swim-options.ts";

/** After a doubt the ring counts as unreliable for this many probe intervals. */
const DOUBT_PROBES = 20;
/** A rest ends this many probe intervals after the last event. That is time for about eight pings and acks. */
const REST_PROBES = 4;
/** If pings are rarer than this, they would repair too late. All three profiles stay within it. */
const MOST_ROUNDS_PER_PROBE = 10;
/** In a steady stream, pings and acks take over half of the transmissions, and at least this many. */
const LEAST_REPEATS = 4;

/** Decides until when the rounds of one member rest. */
export class RoundRest {
  readonly #options: SwimOptions;
  #restUntilMs = -Infinity;
  #neededUntilMs = -Infinity;
  #doubtUntilMs: number;

  constructor(options: SwimOptions) {
    const { gossipIntervalMs, probeIntervalMs } = options;
    const pingsOften =
      probeIntervalMs > 0 && probeIntervalMs <= MOST_ROUNDS_PER_PROBE * gossipIntervalMs;
    this.#options = options;
    this.#doubtUntilMs = pingsOften ? -Infinity : Infinity;
  }

  /** The ring has brought events. @param areMany - whether they are more than pings and acks can repeat. */
  noteRing(areMany: boolean, nowMs: number): void {
    this.#restUntilMs = areMany ? -Infinity : nowMs + REST_PROBES * this.#options.probeIntervalMs;
  }

  /** There is news that the ring has not brought. Rounds run long enough to send it this often. */
  noteOtherNews(transmissionLimit: number, nowMs: number): void {
    const { gossipFanout, gossipIntervalMs } = this.#options;
    this.#neededUntilMs = nowMs + Math.ceil(transmissionLimit / gossipFanout) * gossipIntervalMs;
  }

  /** A packet was lost, or a member does not forward along the ring. */
  noteDoubt(nowMs: number): void {
    const untilMs = nowMs + DOUBT_PROBES * this.#options.probeIntervalMs;
    this.#doubtUntilMs = Math.max(this.#doubtUntilMs, untilMs);
  }

  isRingReliable(nowMs: number): boolean {
    return nowMs > this.#doubtUntilMs;
  }

  /** As how many transmissions the ring counts for an event of a steady stream. */
  ringWorth(transmissionLimit: number, nowMs: number): number {
    if (!this.isRingReliable(nowMs)) return 1;
    return Math.max(1, Math.min(transmissionLimit >> 1, transmissionLimit - LEAST_REPEATS));
  }

  /** @returns a time in the past if rounds do not rest. */
  untilMs(nowMs: number): number {
    return nowMs > this.#neededUntilMs && this.isRingReliable(nowMs)
      ? this.#restUntilMs
      : -Infinity;
  }
}
