/**
 * A seeded, splittable pseudorandom number generator for deterministic simulation.
 *
 * Each component forks its own generator, whose output depends only on the seed and the fork
 * labels. Removing a fault from a plan therefore leaves every member's random sequence unchanged.
 * Shrinking a failing plan relies on this, because the failure might otherwise disappear by chance.
 *
 * Source: sfc32 of PractRand (Chris Doty-Humphrey), a small chaotic generator with 128 bits of
 * state; labels are mixed in with the finaliser of MurmurHash3 (Austin Appleby). Not for secrets.
 */

const TO_UNIT = 2 ** -32;

/** A deterministic pseudorandom number generator. */
export class SeededRandom {
  readonly #low: number;
  readonly #high: number;
  #a: number;
  #b: number;
  #c: number;
  #counter: number;

  /** @throws {RangeError} if `seed` is not a safe integer. */
  constructor(seed: number) {
    if (!Number.isSafeInteger(seed)) {
      throw new RangeError(`seed must be a whole number within 2^53, got ${seed}`);
    }
    this.#low = seed | 0;
    this.#high = Math.floor(seed / 2 ** 32) | 0;
    this.#a = scrambled(this.#low);
    this.#b = scrambled(this.#high ^ 0x9e3779b9);
    this.#c = scrambled(this.#low ^ this.#b);
    this.#counter = 1;
    for (let round = 0; round < 12; round += 1) this.uint32();
  }

  /** Derives an independent generator from this generator's seed and the label. */
  fork(label: string | number): SeededRandom {
    let low = this.#low ^ 0x5bd1e995;
    let high = this.#high;
    const text = typeof label === "number" ? `#${label}` : label;
    for (let index = 0; index < text.length; index += 1) {
      low = scrambled(low ^ text.charCodeAt(index));
      high = scrambled(high + low);
    }
    return new SeededRandom((high & 0x1fffff) * 2 ** 32 + (low >>> 0));
  }

  /** Returns an integer in `[0, 2³²)`. */
  uint32(): number {
    const sum = (((this.#a + this.#b) | 0) + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0;
    return sum >>> 0;
  }

  /** Returns a number in `[0, 1)`, in steps of 2⁻³². */
  unit(): number {
    return this.uint32() * TO_UNIT;
  }

  /** Returns an integer in `[0, bound)`. */
  below(bound: number): number {
    return Math.floor(this.uint32() * TO_UNIT * bound);
  }

  /** Returns a number in `[min, max)`. */
  between(min: number, max: number): number {
    return min + this.uint32() * TO_UNIT * (max - min);
  }

  /** Returns true with the given probability. Probabilities 0 and 1 consume no randomness. */
  chance(probability: number): boolean {
    if (probability <= 0) return false;
    return probability >= 1 || this.uint32() * TO_UNIT < probability;
  }

  /**
   * Samples the standard normal distribution by the polar method (Marsaglia and Bray 1964).
   *
   * The Box-Muller method is avoided because it needs sine and cosine, whose results differ in the
   * last bit between JavaScript engines. A seed would then not produce the same run everywhere.
   */
  normal(): number {
    for (;;) {
      const x = this.between(-1, 1);
      const y = this.between(-1, 1);
      const square = x * x + y * y;
      if (square > 0 && square < 1) return x * Math.sqrt((-2 * Math.log(square)) / square);
    }
  }

  /**
   * Returns a random element.
   *
   * @throws {RangeError} if the array is empty.
   */
  pick<Value>(values: readonly Value[]): Value {
    if (values.length === 0) throw new RangeError("nothing to pick from");
    return values[this.below(values.length)] as Value;
  }

  /** Fills the array with random bytes. Suitable as a core's `fillRandom`. */
  fill(bytes: Uint8Array): void {
    for (let index = 0; index < bytes.length; index += 1) bytes[index] = this.uint32() >>> 24;
  }

  /** Returns {@link unit} as a standalone function, suitable as a core's `random`. */
  toFunction(): () => number {
    return () => this.uint32() * TO_UNIT;
  }
}

/** Returns `count` consecutive seeds starting at `first`, for use with `it.each`. */
export function seeds(count: number, first: number = 1): readonly number[] {
  return Array.from({ length: count }, (_, index) => first + index);
}

function scrambled(value: number): number {
  let mixed = value ^ (value >>> 16);
  mixed = Math.imul(mixed, 0x85ebca6b);
  mixed ^= mixed >>> 13;
  mixed = Math.imul(mixed, 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
