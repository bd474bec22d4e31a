/**
 * Slows down gossip when suspicions or failures occur every few seconds, which indicates packet
 * loss or a partition.
 *
 * An isolated failure is broadcast along the tree immediately. On a lossy network, however, most
 * suspicions are false, and broadcasting each separately would add to the load. Frequent suspicions
 * and failures are therefore deferred to periodic rounds, where they share packets. Suspects still
 * have several seconds to refute. Events, joins and leaves are not deferred.
 *
 * Every second periodic round is also skipped. Packet loss causes many indirect pings and acks, and
 * the updates piggybacked on those make up for the skipped rounds. The retransmit limit is
 * unchanged. The trade-off is that real crashes are detected more slowly during heavy packet loss.
 *
 * Measurements: docs/internals/benchmarks/simulation.md#eager-gossip-under-load. This test fails
 * without the mechanism: `packages/swim/test/gossip/strategies/eager-gossip.test.ts`, "further
 * suspicions wait for regular rounds, but the first failure does not".
 *
 * Deviation: memberlist gossips at a fixed rate.
 */
import { RateMeter } from "../../core/rate-meter.ts";
import type { UpdateTopic } from "../gossip-queue.ts";

/**
 * The most updates that a single false suspicion causes: the suspicion, two confirmations and a
 * refutation. Throttling starts when there are more recent updates than this.
 */
const UPDATES_PER_INCIDENT = 4;
const HALF_LIFE_MS = 10_000;
/**
 * Throttling is disabled if the retransmit limit is below this value, because periodic rounds alone
 * would miss too many members. If every member sends an update to t random peers, the fraction of
 * members that never receive it is e⁻ᵗ.
 */
const MIN_TRANSMISSIONS = 8;

/**
 * Decides which updates wait for a periodic round, and which rounds are skipped.
 *
 * There are separate rates for suspicions, for deaths and for refutations of a death. A high rate
 * of false suspicions therefore does not delay an update about a real crash or restart.
 */
export class PacketLossThrottle {
  readonly #rates = {
    suspicion: new RateMeter(HALF_LIFE_MS),
    failure: new RateMeter(HALF_LIFE_MS),
    return: new RateMeter(HALF_LIFE_MS),
  };
  #hasSkipped = false;

  /** Records an update and returns whether it should wait for a periodic round. */
  defersToRound(topic: UpdateTopic, transmissionLimit: number, nowMs: number): boolean {
    if (topic !== "suspicion" && topic !== "failure" && topic !== "return") return false;
    if (transmissionLimit < MIN_TRANSMISSIONS) return false;
    this.#rates[topic].note(nowMs);
    return this.#rates[topic].amount(nowMs) > UPDATES_PER_INCIDENT;
  }

  /** Whether to skip the current periodic round. */
  skipsRound(transmissionLimit: number, nowMs: number): boolean {
    const { failure, suspicion } = this.#rates;
    const isHigh =
      suspicion.amount(nowMs) > UPDATES_PER_INCIDENT ||
      failure.amount(nowMs) > UPDATES_PER_INCIDENT;
    this.#hasSkipped = isHigh && transmissionLimit >= MIN_TRANSMISSIONS && !this.#hasSkipped;
    return this.#hasSkipped;
  }
}
