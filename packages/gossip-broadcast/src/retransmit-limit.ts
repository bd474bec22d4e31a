/** How often a rumour is sent. */

/**
 * Returns how many times a broadcast is transmitted before it is discarded. That is:
 *
 *     limit(n) = multiplier · ⌈log₁₀(n + 1)⌉
 *
 * An epidemic needs O(log n) rounds to reach everybody. So if each member sends a rumour this many times,
 * it probably reaches all. The function uses exact powers of ten, because a logarithm could be rounded to
 * the wrong side of a limit.
 *
 * Source: SWIM (Das, Gupta, Motivala 2002) §4.1; broadcast queue specification §2.
 *
 * @param multiplier - λ, a whole number ≥ 0; the reference uses 4, or 2 on one machine.
 * @param memberCount - n ≥ 0, the owner's estimate of the cluster size.
 * @returns a whole number ≥ 0. Even if it is 0, the queue sends every rumour at least once.
 * @throws {RangeError} if an argument is out of its bounds.
 *
 * @example
 * retransmitLimit(4, 99); // => 8
 * retransmitLimit(4, 100); // => 12
 */
export function retransmitLimit(multiplier: number, memberCount: number): number {
  if (!Number.isSafeInteger(multiplier) || multiplier < 0) {
    throw new RangeError(`multiplier must be an integer >= 0, got ${multiplier}`);
  }
  if (!(memberCount >= 0 && memberCount <= Number.MAX_SAFE_INTEGER)) {
    throw new RangeError(`memberCount must be between 0 and 2^53 - 1, got ${memberCount}`);
  }
  let digits = 0;
  for (let power = 1; power < memberCount + 1; power *= 10) digits += 1;
  return multiplier * digits;
}
