/**
 * Lifeguard's local health awareness. The counterpart in memberlist is `awareness.go`.
 *
 * A member that fails to receive expected acks and nacks, or that others suspect, is probably slow
 * itself. It then probes less often and waits longer before it suspects others.
 *
 * Deviation: we follow memberlist rather than the Lifeguard paper in two respects, so that scores
 * are comparable in a mixed cluster. First, we scale only the probe interval, whereas the paper
 * also scales the probe timeout. Second, when a probe that expected nacks fails, we penalise only
 * the missed nacks, whereas the paper also penalises the failure itself.
 *
 * Source: Lifeguard §IV-A, arXiv:1707.00788; behaviour specification §6.
 */

/** The local health multiplier: a score from 0 (healthy) to `maxMultiplier − 1`. */
export class LocalHealth {
  readonly #maxScore: number;
  readonly #changed: (score: number, previous: number) => void;
  #score = 0;

  /** @param maxMultiplier - the maximum factor that `scale` applies. Must be at least 1. */
  constructor(
    maxMultiplier: number,
    changed: (score: number, previous: number) => void = () => {},
  ) {
    this.#maxScore = maxMultiplier - 1;
    this.#changed = changed;
  }

  get score(): number {
    return this.#score;
  }

  /** Adjusts the score. A positive `delta` means less healthy. */
  apply(delta: number): void {
    const previous = this.#score;
    this.#score = Math.min(Math.max(previous + delta, 0), this.#maxScore);
    if (this.#score !== previous) this.#changed(this.#score, previous);
  }

  /** Multiplies a duration by the score plus one. */
  scale(durationMs: number): number {
    return durationMs * (this.#score + 1);
  }
}
