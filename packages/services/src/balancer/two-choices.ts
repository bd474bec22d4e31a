/**
 * Weighted power of two choices (Mitzenmacher 2001): draw two candidates at random, and take the
 * one with fewer requests in flight per unit of weight.
 */

interface Candidate {
  readonly weight: number;
  readonly inFlight: number;
}

/** Chooses among a fixed set of weighted candidates. Each choice takes logarithmic time. */
export class TwoChoices<Each extends Candidate> {
  readonly #candidates: readonly Each[];
  readonly #cumulativeWeights: readonly number[];

  constructor(candidates: readonly Each[]) {
    let sum = 0;
    this.#candidates = candidates;
    this.#cumulativeWeights = candidates.map(({ weight }) => (sum += weight));
  }

  /**
   * Draws two candidates by weight and returns the less loaded one.
   *
   * The draws are independent and the first draw wins a tie, so an idle service splits its traffic
   * by weight. If the two candidates had to be distinct, a low-weight canary beside one large
   * instance would be in every comparison, and would get more than its share under load.
   */
  choose(random: () => number): Each | undefined {
    const first = this.#draw(random());
    const second = this.#draw(random());
    if (first === undefined || second === undefined) return undefined;
    return second.inFlight / second.weight < first.inFlight / first.weight ? second : first;
  }

  #draw(fraction: number): Each | undefined {
    const weights = this.#cumulativeWeights;
    const target = fraction * (weights.at(-1) ?? 0);
    let low = 0;
    for (let high = weights.length - 1; low < high;) {
      const middle = (low + high) >>> 1;
      if ((weights[middle] ?? 0) > target) high = middle;
      else low = middle + 1;
    }
    return this.#candidates[low];
  }
}
