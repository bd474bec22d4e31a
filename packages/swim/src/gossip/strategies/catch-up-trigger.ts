/**
 * Signs that many members have missed news, so that all of them catch up (`exchange/catch-up-schedule.ts`).
 *
 * - A *mass join*: a tenth of the cluster has joined within about a second. Members then see different rings.
 * - Many accusations and refutations, as after a cut. The exchanges bring the refutations in time. Without them, a
 *   cut of 8 s among 200 members shows about twice as many as failed, more than with plain gossip.
 *
 * That moves the whole state once for each member. So changed tags and leaves are no such sign, and neither are a
 * few joins in a large cluster: their news goes along a ring on which all agree.
 */
import { RateMeter } from "../../core/rate-meter.ts";
import type { UpdateTopic } from "../gossip-queue.ts";

/** There is much news above this amount of a `RateMeter` with this half-life: about eight pieces per second. */
const BURST_THRESHOLD = 6;
const HALF_LIFE_MS = 500;
/** Joins are a mass join if their amount is above this share of all members too. */
const MASS_JOIN_SHARE = 1 / 10;
/** In a cluster up to this size, gossip reaches nearly everybody. */
const SMALL_CLUSTER = 32;

/** Measures the rates of joins, and of accusations. */
export class CatchUpTrigger {
  /** When there last were many of either. A member that catches up waits until they end. */
  lastBurstMs: number = -Infinity;
  readonly #joins = new RateMeter(HALF_LIFE_MS);
  readonly #accusations = new RateMeter(HALF_LIFE_MS);
  readonly #catchUp: (nowMs: number) => void;
  #hasTriggered = false;

  /** @param catchUp - called when a sign appears, and not again while there is much news. */
  constructor(catchUp: (nowMs: number) => void) {
    this.#catchUp = catchUp;
  }

  /** Counts a piece of news about another member. */
  note(topic: UpdateTopic, memberCount: number, nowMs: number): void {
    if (topic === "update" || topic === "change") return;
    (topic === "join" ? this.#joins : this.#accusations).note(nowMs);
    const [joins, accusations] = [this.#joins.amount(nowMs), this.#accusations.amount(nowMs)];
    if (joins <= BURST_THRESHOLD && accusations <= BURST_THRESHOLD) {
      this.#hasTriggered = false;
      return;
    }
    this.lastBurstMs = nowMs;
    if (this.#hasTriggered || memberCount <= SMALL_CLUSTER) return;
    this.#hasTriggered = accusations > BURST_THRESHOLD || joins > MASS_JOIN_SHARE * memberCount;
    if (this.#hasTriggered) this.#catchUp(nowMs);
  }
}
