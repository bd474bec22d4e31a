/**
 * Starts a push/pull with an unknown peer that pings the local member by name.
 *
 * This happens after a restart that was too quick for the cluster to notice. Until its next
 * push/pull, the restarted member has an incomplete member list, and its Lamport clocks are so far
 * behind that peers discard its events as old. When two of five simulated members restarted
 * together (`cluster-merge.sim.test.ts`), 5 of 5 runs converged within 5 s, compared with 2 of 5
 * without this push/pull.
 *
 * Deviation: memberlist waits until a peer happens to pick the restarted member for a periodic
 * push/pull.
 */
import type { CoreContext } from "../core-context.ts";
import type { Timer } from "../core/timer-table.ts";
import type { Endpoint } from "../endpoint.ts";

/**
 * How long to wait after a ping from an unknown sender before starting a push/pull. If the sender
 * has only just joined, its alive message can arrive in this time and make the push/pull
 * unnecessary.
 */
const GRACE_PERIOD_MS = 500;
/**
 * The minimum time between push/pulls with unknown senders. A limit is needed because any host can
 * trigger such a push/pull with a ping.
 */
const COOLDOWN_MS = 5_000;

/** The name and address of a ping's sender. */
export interface Pinger {
  readonly name: string;
  readonly endpoint: Endpoint;
}

/** Starts push/pulls with the unknown senders of pings, one sender at a time. */
export class UnknownPingerSync {
  readonly #context: CoreContext;
  readonly #exchange: (pinger: Pinger, nowMs: number) => void;
  #timer: Timer | undefined;
  #exchangedMs = -Infinity;

  constructor(context: CoreContext, exchange: (pinger: Pinger, nowMs: number) => void) {
    this.#context = context;
    this.#exchange = exchange;
  }

  /**
   * Schedules a push/pull with the unknown sender of a ping. The push/pull is skipped if the sender
   * is in the member table after `GRACE_PERIOD_MS`.
   */
  note(pinger: Pinger, nowMs: number): void {
    const { options, table, timers } = this.#context;
    if (!options.eagerGossip || options.pushPullIntervalMs === 0) return;
    if (this.#timer?.isWaiting === true || nowMs - this.#exchangedMs < COOLDOWN_MS) return;
    this.#timer = timers.set(nowMs + GRACE_PERIOD_MS, (dueMs) => {
      if (table.find(pinger.name) !== undefined) return;
      this.#exchangedMs = dueMs;
      this.#exchange(pinger, dueMs);
    });
  }
}
