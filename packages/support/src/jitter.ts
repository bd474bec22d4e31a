/**
 * Jitter that prevents a thundering herd when all members react to the same broadcast.
 *
 * The broadcast tree reaches every member within milliseconds. If they all responded at once, the
 * sender's socket would buffer about 500 datagrams and drop the rest. Higher layers therefore delay
 * their acks, responses and requests by a random time that scales with the cluster size. See
 * docs/internals/benchmarks/simulation.md#large-clusters for measurements.
 *
 * Deviation: HashiCorp Serf responds immediately, but its slower gossip spreads the responses over
 * about a second.
 */

/**
 * The largest cluster that needs no jitter. Up to this size, a typical socket can buffer two
 * datagrams from every member.
 */
export const JITTER_THRESHOLD_MEMBERS = 64;
/**
 * The maximum jitter grows by this much for each member that responds. It is the time that the
 * receiving agent needs to process one member's ack and response.
 */
const MS_PER_MEMBER = 0.2;

/**
 * Returns a random delay in milliseconds, or 0 if `count` is at most `JITTER_THRESHOLD_MEMBERS`.
 *
 * @param count - the number of members that respond. The delay assumes that each sends two
 *   datagrams, such as an ack and a response.
 * @param random - returns a uniform number in [0, 1). Only called if jitter is needed.
 * @param limitMs - an exclusive upper bound on the delay.
 *
 * @example
 * clusterJitterMs(5_000, () => 0.5); // => 500
 */
export function clusterJitterMs(
  count: number,
  random: () => number,
  limitMs: number = Infinity,
): number {
  return count <= JITTER_THRESHOLD_MEMBERS
    ? 0
    : random() * Math.min(count * MS_PER_MEMBER, limitMs);
}
