/**
 * *Many changes*: members join, leave or change their metadata several times a second.
 *
 * Fast rounds then pause, so that many pieces of news share a packet. Packets are not compressed either, because
 * in a mass join the processors are the bottleneck, not the network.
 *
 * Benefit: without the pause, 300 members that join within 0.3 s need three times as many datagrams. The pause
 * also grows with the cluster: when 100 agents join at once on two cores, 0 to 5 of them give up after 10 s. With a
 * fixed pause, 14 or more do.
 *
 * Deviation: the reference always tries to compress.
 */
import { RateMeter } from "../../core/rate-meter.ts";
import type { TimerTable } from "../../core/timer-table.ts";
import type { PacketSender } from "../packet-sender.ts";

/** There are many above this amount of a `RateMeter` with this half-life: about eight per second. */
const HIGH_CHURN_THRESHOLD = 6;
const HALF_LIFE_MS = 500;
/** The pause is this long for each recent piece of news. */
const DELAY_PER_CHANGE_MS = 2;
/** The longest pause while the cluster does not grow, and the shortest while it does. */
const MAX_STEADY_DELAY_MS = 80;
/** While the cluster grows, so does the pause. The member that the others join then has time to answer them. */
const DELAY_PER_MEMBER_MS = 5;
const MAX_GROWTH_DELAY_MS = 400;
/** For this time after many changes, packets are not compressed. */
const UNCOMPRESSED_MS = 1_000;

/** Measures the rate of news about members. */
export class ChurnThrottle {
  /** When the last of many changes came. */
  #lastHighChurnMs = -Infinity;
  readonly #rate = new RateMeter(HALF_LIFE_MS);
  readonly #timers: TimerTable;
  readonly #sender: Pick<PacketSender, "mayCompress">;
  #memberCount = 0;
  #grownMs = -Infinity;

  constructor(timers: TimerTable, sender: Pick<PacketSender, "mayCompress">) {
    this.#timers = timers;
    this.#sender = sender;
  }

  /** Counts a piece of news. */
  note(memberCount: number, nowMs: number): void {
    this.#rate.note(nowMs);
    if (this.isChurnHigh(nowMs)) this.#lastHighChurnMs = nowMs;
    if (memberCount > this.#memberCount) this.#grownMs = nowMs;
    this.#memberCount = memberCount;
    if (this.#sender.mayCompress) this.#switchCompression(nowMs);
  }

  isChurnHigh(nowMs: number): boolean {
    return this.#rate.amount(nowMs) > HIGH_CHURN_THRESHOLD;
  }

  /** The pause between two fast rounds; 0 if there are few changes. */
  batchDelayMs(nowMs: number): number {
    if (!this.isChurnHigh(nowMs)) return 0;
    if (nowMs - this.#grownMs > MAX_GROWTH_DELAY_MS) {
      return Math.min(DELAY_PER_CHANGE_MS * this.#rate.amount(nowMs), MAX_STEADY_DELAY_MS);
    }
    const batchDelayMs = Math.max(MAX_STEADY_DELAY_MS, DELAY_PER_MEMBER_MS * this.#memberCount);
    return Math.min(batchDelayMs, MAX_GROWTH_DELAY_MS);
  }

  #switchCompression(nowMs: number): void {
    const againMs = this.#lastHighChurnMs + UNCOMPRESSED_MS;
    this.#sender.mayCompress = nowMs >= againMs;
    if (nowMs < againMs) this.#timers.set(againMs, (dueMs) => this.#switchCompression(dueMs));
  }
}
