/**
 * *Trouble*: members are suspected or declared dead every few seconds, because packets are lost or the network
 * is split.
 *
 * News of a single crash goes along the ring at once. During trouble, most suspicions are wrong, and each would
 * need its own packets on a network that already loses some. So suspicions and failures then wait for regular
 * rounds, where many share a packet. Suspects still have seconds to refute. Events, joins and leaves do not wait.
 *
 * Every second round is left out then, because the many indirect pings and their answers carry news as well.
 * Each piece of news is still sent equally often.
 *
 * Benefit, in a simulation of 24 members with 40 % loss: 720 datagrams per member and minute instead of 1,650.
 *
 * Deviation: in the reference the rate of rounds never changes.
 */
import { RateMeter } from "../../core/rate-meter.ts";
import type { UpdateTopic } from "../gossip-queue.ts";

/** One incident causes at most this much news: a suspicion, two confirmations and a refutation. */
const UPDATES_PER_INCIDENT = 4;
const HALF_LIFE_MS = 10_000;
/** With t transmissions, rounds miss a share e⁻ᵗ of the members. With fewer than this, the ring is needed. */
const MIN_TRANSMISSIONS = 8;

/** Counts each topic separately, so that wrong suspicions do not delay the news of a crash, nor that of a restart. */
export class PacketLossThrottle {
  readonly #rates = {
    suspicion: new RateMeter(HALF_LIFE_MS),
    failure: new RateMeter(HALF_LIFE_MS),
    return: new RateMeter(HALF_LIFE_MS),
  };
  #hasSkipped = false;

  /** Counts a piece of news. @returns whether it waits for a regular round. */
  defersToRound(topic: UpdateTopic, transmissionLimit: number, nowMs: number): boolean {
    if (topic !== "suspicion" && topic !== "failure" && topic !== "return") return false;
    if (transmissionLimit < MIN_TRANSMISSIONS) return false;
    this.#rates[topic].note(nowMs);
    return this.#rates[topic].amount(nowMs) > UPDATES_PER_INCIDENT;
  }

  /** Whether to leave out this regular round. */
  skipsRound(transmissionLimit: number, nowMs: number): boolean {
    const { failure, suspicion } = this.#rates;
    const isHigh =
      suspicion.amount(nowMs) > UPDATES_PER_INCIDENT ||
      failure.amount(nowMs) > UPDATES_PER_INCIDENT;
    this.#hasSkipped = isHigh && transmissionLimit >= MIN_TRANSMISSIONS && !this.#hasSkipped;
    return this.#hasSkipped;
  }
}
