/**
 * When a new member exchanges state again, so that it knows all members.
 *
 * Members that join at the same moment may miss the news about each other, because it was sent before they
 * were known. In a cluster above 32 members the next regular exchange is minutes away. So a new member
 * *catches up*: about a second after it joined it exchanges state again, until two such exchanges in a row
 * have brought no new member. It sends only its own record, since others know the rest. After a mass join or a
 * cut, all members catch up (`gossip/spread/missed-news.ts`). The regular exchanges go on beside these: when many
 * members die, they bring the confirmations for which the probes are too few.
 *
 * Benefit, with 300 members that join within 0.3 s (40 seeds): all agree within 3 s. Without it, one
 * run in ten has a gap until the next regular exchange, 2.5 minutes later.
 *
 * Deviation: the reference leaves such a gap to the next regular exchange.
 */
import { type PushPullMessage, WireState } from "../wire/index.ts";

/** An exchange comes after one to two times this time. By then the news about us has reached everybody. */
const WAIT_MS = 800;
/** While many members join or are accused, the exchange waits until this time after the last of them, … */
const CALM_MS = 300;
/** … and a random part of this time more, so that not all members exchange state at once, … */
const SPREAD_MS = 400;
/** … but in total not longer than this, nor than the regular interval. */
const LONGEST_WAIT_MS = 30_000;
/** If regular exchanges come more often than this, nobody needs to catch up. */
export const CATCH_UP_WITHIN_MS: number = 2 * WAIT_MS;
/** How many exchanges in a row must bring no new member. */
const EXCHANGES_WANTED = 2;

/**
 * What a member that catches up takes from the answer. Whoever merges a suspect accuses it too, and others count that
 * as a confirmation. After a cut all members catch up, so every suspicion would shrink to its shortest time,
 * although nobody has probed the suspect. Only a suspicion of the member itself stays, so that it can refute.
 */
export function withoutSuspects(answer: PushPullMessage, ownName: string): PushPullMessage {
  const nodes = answer.nodes.filter(
    ({ name, state }) => state !== WireState.suspect || name === ownName,
  );
  return { ...answer, nodes };
}

/** Decides when one member needs another exchange to catch up. */
export class CatchUp {
  readonly #random: () => number;
  /** When the next exchange to catch up was requested; `undefined` if none was. */
  #wantedSinceMs: number | undefined;
  #exchangesLeft = 0;
  /** Random, 0 to 1: sets all waits of this member within their ranges. */
  #share = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  /** Requests one more exchange. @returns when it is due, if nothing delays it. */
  request(nowMs: number): number {
    this.#wantedSinceMs ??= nowMs;
    this.#share = this.#random();
    return nowMs + WAIT_MS * (1 + this.#share);
  }

  /**
   * When the requested exchange may begin; in the past if it need not wait.
   *
   * @param muchNewsMs - when many members last joined or were accused at the same time.
   * @param intervalMs - the time between two regular exchanges.
   */
  readyMs(nowMs: number, muchNewsMs: number, intervalMs: number): number {
    const sinceMs = this.#wantedSinceMs ?? nowMs;
    if (nowMs - sinceMs >= Math.min(LONGEST_WAIT_MS, intervalMs)) return nowMs;
    return muchNewsMs + CALM_MS + SPREAD_MS * this.#share;
  }

  /** The requested exchange begins. */
  begin(): void {
    this.#wantedSinceMs = undefined;
  }

  /** An exchange to join or to catch up is over. @returns whether another one is needed. */
  end(hasBroughtNews: boolean): boolean {
    this.#exchangesLeft = hasBroughtNews ? EXCHANGES_WANTED : this.#exchangesLeft - 1;
    return this.#exchangesLeft > 0;
  }
}
