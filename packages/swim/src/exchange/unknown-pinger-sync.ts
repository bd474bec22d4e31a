/**
 * Exchanges state with a member that pings this one by its name, but is not in the table.
 *
 * That member knows a cluster that this one does not. It happens after a quick restart: the others have noticed
 * nothing, so they tell the restarted member nothing. Until its next exchange of state its list is wrong, and its
 * clocks are so far behind that the others take its events for old ones.
 *
 * Benefit, when two of five members restart together (`cluster-merge.sim.test.ts` of `@x/serf`): all agree within 5 s in
 * five of five runs. Without it, in two.
 *
 * Deviation: the reference waits until a regular exchange of the others happens to choose it.
 */
import type { CoreContext } from "../core-context.ts";
import type { Timer } from "../core/timer-table.ts";
import type { Endpoint } from "../endpoint.ts";

/** A member that has just joined is unknown too, but the news of it arrives within this time. */
const GRACE_PERIOD_MS = 500;
/** The least time between two such exchanges, since anybody can send a ping. */
const COOLDOWN_MS = 5_000;

/** A member as its ping names it. */
export interface Pinger {
  readonly name: string;
  readonly endpoint: Endpoint;
}

/** Follows up one such member at a time. */
export class UnknownPingerSync {
  readonly #context: CoreContext;
  readonly #exchange: (pinger: Pinger, nowMs: number) => void;
  #timer: Timer | undefined;
  #exchangedMs = -Infinity;

  constructor(context: CoreContext, exchange: (pinger: Pinger, nowMs: number) => void) {
    this.#context = context;
    this.#exchange = exchange;
  }

  /** Call it for a ping from an unknown sender. Nothing happens if its name is in the table after the wait. */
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
