/**
 * A *repair*: an extra exchange of state, when this member has probably missed events. Gossip about them has ended.
 *
 * There are two signs. The layer above finds a gap in its events that it cannot fill itself. Or this member had to refute an accusation, so
 * it was cut off from others. It then asks the member that it could not reach last: after a partition, that one
 * has the events of the other side.
 *
 * Benefit, in a simulation of 24 members with an event per second and three partitions: 5 s after all agree,
 * one delivery is missing instead of 91.
 *
 * Deviation: the reference waits for regular exchanges, and half of those stay on the same side.
 */
import type { CoreContext } from "../core-context.ts";
import type { Timer } from "../core/timer-table.ts";
import type { MemberRecord } from "../members/member-record.ts";

/** At most this many repairs in the time between two regular exchanges. */
const MAX_REPAIRS_PER_INTERVAL = 3;
/** A repair waits for one to two times this share of that time, so that not all members begin at once. */
const DELAY_FRACTION = 1 / 30;

/** Exchanges state with this member, or with any. */
type Exchange = (partner: MemberRecord | undefined, nowMs: number) => void;

/** Plans the repairs of one member. */
export class Repair {
  readonly #context: CoreContext;
  readonly #exchange: Exchange;
  #lastUnreachable: string | undefined;
  #timer: Timer | undefined;

  constructor(context: CoreContext, exchange: Exchange) {
    this.#context = context;
    this.#exchange = exchange;
  }

  /** A probe of this member has failed. */
  noteProbeFailure(name: string): void {
    this.#lastUnreachable = name;
  }

  /** @param intervalMs - the time between two regular exchanges; 0 if there are none. */
  request(intervalMs: number, nowMs: number): void {
    const { delegate, options, random, timers } = this.#context;
    if (!options.eagerGossip || intervalMs === 0 || delegate.mergeRemoteState === undefined) return;
    if (this.#timer?.isWaiting === true) return;
    const earliestMs = (this.#timer?.dueMs ?? -Infinity) + intervalMs / MAX_REPAIRS_PER_INTERVAL;
    const wantedMs = nowMs + (1 + random()) * DELAY_FRACTION * intervalMs;
    this.#timer = timers.set(Math.max(earliestMs, wantedMs), (dueMs) => {
      const partner = this.#takePartner();
      this.#exchange(partner, dueMs);
      // In a partition gossip misses members of the same side too. After their repairs, others have everything.
      if (partner !== undefined) this.request(intervalMs, dueMs);
    });
  }

  /** The member that we could not reach, if it is back. */
  #takePartner(): MemberRecord | undefined {
    const { table } = this.#context;
    const row = this.#lastUnreachable === undefined ? undefined : table.find(this.#lastUnreachable);
    if (row === undefined || table.state(row) !== "alive") return undefined;
    this.#lastUnreachable = undefined;
    return table.record(row);
  }
}
