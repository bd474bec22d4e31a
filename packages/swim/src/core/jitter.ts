/**
 * How long a member waits before it does what all others do too.
 *
 * The ring tells everybody within milliseconds. If all then answered the same member at once, its socket would keep
 * about 500 datagrams and drop the rest. So each waits a random time, in a span that grows with their number. The
 * layers above do that with acks, answers and questions.
 *
 * Benefit: docs/evidence.md has the figures.
 *
 * Deviation: the reference reacts at once. Its slower gossip spreads the reactions over about a second.
 */

/** The usual socket has room for two datagrams of any size from each of this many members. */
export const JITTER_THRESHOLD_MEMBERS = 64;
/** The time in which an agent reads an ack and an answer. */
const MS_PER_MEMBER = 0.2;

/**
 * Draws the wait of one member.
 *
 * @param count - how many members react, or how many datagrams they send in pairs.
 * @param random - uniform in [0, 1). It is not called if there are few.
 * @param limitMs - the wait is shorter than this.
 * @returns 0 if there are few.
 *
 * @example
 * sharedWaitMs(5_000, () => 0.5); // => 500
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
