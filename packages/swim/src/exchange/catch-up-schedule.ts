/**
 * When a new member exchanges state again, so that it knows all members.
 *
 * Members that join at the same moment may miss the news about each other, because it was sent before they
 * were known. In a cluster above 32 members the next regular exchange is minutes away. So a new member
 * *catches up*: about a second after it joined it exchanges state again, until two such exchanges in a row
 * have brought no new member. It sends only its own record, since others know the rest. After a mass join or a
 * cut, all members catch up (`gossip/strategies/catch-up-trigger.ts`). The regular exchanges go on beside these: when many
 * members die, they bring the confirmations for which the probes are too few.
 *
 * Benefit, with 300 members that join within 0.3 s (40 seeds): all agree within 3 s. Without it, one
 * run in ten has a gap until the next regular exchange, 2.5 minutes later.
 *
 * Deviation: the reference leaves such a gap to the next regular exchange.
 */
import { type PushPullMessage, WireState } from "../wire/index.ts";

/** An exchange comes after one to two times this time. By then the news about us has reached everybody. */
const BASE_DELAY_MS = 800;
/** While many members join or are accused, the exchange waits until this time after the last of them, … */
const QUIET_PERIOD_MS = 300;
/** … and a random part of this time more, so that not all members exchange state at once, … */
const JITTER_MS = 400;
/** … but in total not longer than this, nor than the regular interval. */
const MAX_DELAY_MS = 30_000;
/** If regular exchanges come more often than this, nobody needs to catch up. */
export const CATCH_UP_WITHIN_MS: number = 2 * BASE_DELAY_MS;
/** How many exchanges in a row must bring no new member. */
const STABLE_EXCHANGES_REQUIRED = 2;

/**
 * What a member that catches up takes from the answer. Whoever merges a suspect accuses it too, and others count that
 * as a confirmation. After a cut all members catch up, so every suspicion would shrink to its shortest time,
 * although nobody has probed the suspect. Only a suspicion of the member itself stays, so that it can refute.
 */
export function withoutSuspects(response: PushPullMessage, localName: string): PushPullMessage {
  const nodes = response.nodes.filter(
    ({ name, state }) => state !== WireState.suspect || name === localName,
  );
  return { ...response, nodes };
}

/** Decides when one member needs another exchange to catch up. */
export class CatchUpSchedule {
  readonly #random: () => number;
  /** When the next exchange to catch up was requested; `undefined` if none was. */
  #requestedMs: number | undefined;
  #exchangesLeft = 0;
  /** Random, 0 to 1: sets all waits of this member within their ranges. */
  #jitterFraction = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  /** Requests one more exchange. @returns when it is due, if nothing delays it. */
  request(nowMs: number): number {
    this.#requestedMs ??= nowMs;
    this.#jitterFraction = this.#random();
    return nowMs + BASE_DELAY_MS * (1 + this.#jitterFraction);
  }

  /**
   * When the requested exchange may begin; in the past if it need not wait.
   *
   * @param lastBurstMs - when many members last joined or were accused at the same time.
   * @param intervalMs - the time between two regular exchanges.
   */
  readyMs(nowMs: number, lastBurstMs: number, intervalMs: number): number {
    const sinceMs = this.#requestedMs ?? nowMs;
    if (nowMs - sinceMs >= Math.min(MAX_DELAY_MS, intervalMs)) return nowMs;
    return lastBurstMs + QUIET_PERIOD_MS + JITTER_MS * this.#jitterFraction;
  }

  /** The requested exchange begins. */
  begin(): void {
    this.#requestedMs = undefined;
  }

  /** An exchange to join or to catch up is over. @returns whether another one is needed. */
  end(hasFoundNewMembers: boolean): boolean {
    this.#exchangesLeft = hasFoundNewMembers ? STABLE_EXCHANGES_REQUIRED : this.#exchangesLeft - 1;
    return this.#exchangesLeft > 0;
  }
}
