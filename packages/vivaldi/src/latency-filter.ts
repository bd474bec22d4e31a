/**
 * Calculates a moving median of the last few RTTs of each member, so that one delayed packet does not move
 * a coordinate. It also gives each member a small index, which other files use for their own arrays.
 *
 * Source: Ledlie, Gardner, Seltzer, Network Coordinates in the Wild, NSDI 2007;
 * coordinates specification §4 step 2.
 */

/** Which of the two middle samples is the median of an even number of samples. */
export type EvenMedian = "upper" | "lower";

export interface LatencyFilterOptions {
  /** Samples kept per member, at least 1; 1 filters nothing. */
  readonly size: number;
  /** The reference takes `upper`: with two samples, the larger. */
  readonly evenMedian: EvenMedian;
  /** The most members. When one more comes, the one tracked longest is forgotten. */
  readonly trackedMembersLimit: number;
  /** Called with the index of a member that is forgotten, before the index is used again. */
  readonly handleForgotten: (memberIndex: number) => void;
}

/** How many members there is memory for at first. It doubles when needed. */
const INITIAL_CAPACITY = 16;

export class LatencyFilter {
  readonly #options: LatencyFilterOptions;
  readonly #indexByName = new Map<string, number>();
  readonly #freeIndices: number[] = [];
  readonly #sorted: Float64Array;
  /** The samples of all members, one after the other. This needs much less memory than an array for each. */
  #samples: Float64Array;
  #sampleCounts: Uint32Array;
  #nextIndex = 0;

  constructor(options: LatencyFilterOptions) {
    this.#options = options;
    this.#sorted = new Float64Array(options.size);
    this.#samples = new Float64Array(INITIAL_CAPACITY * options.size);
    this.#sampleCounts = new Uint32Array(INITIAL_CAPACITY);
  }

  /** Members with at least one sample; never above `trackedMembersLimit`. */
  get trackedMembers(): number {
    return this.#indexByName.size;
  }

  /** Begins to track a member, if it is new. @returns its index, which is the same until it is forgotten. */
  track(memberName: string): number {
    const known = this.#indexByName.get(memberName);
    if (known !== undefined) return known;
    if (this.#indexByName.size >= this.#options.trackedMembersLimit) this.#forgetLongestTracked();
    const index = this.#freeIndices.pop() ?? this.#nextIndex++;
    if (index >= this.#sampleCounts.length) this.#grow();
    this.#sampleCounts[index] = 0;
    this.#indexByName.set(memberName, index);
    return index;
  }

  /** Adds a sample of a tracked member. @returns the median of its last `size` samples. */
  observe(memberIndex: number, rttSeconds: number): number {
    const size = this.#options.size;
    const first = memberIndex * size;
    const before = this.#sampleCounts[memberIndex] ?? 0;
    // With so few samples, moving them is faster than a ring buffer.
    if (before < size) {
      this.#samples[first + before] = rttSeconds;
      this.#sampleCounts[memberIndex] = before + 1;
    } else {
      const last = first + size - 1;
      for (let at = first; at < last; at++) this.#samples[at] = this.#samples[at + 1] as number;
      this.#samples[last] = rttSeconds;
    }
    return this.#median(first, Math.min(before + 1, size));
  }

  /** The median of a member's last `size` samples; `undefined` if it is not tracked. */
  medianOf(memberName: string): number | undefined {
    const index = this.#indexByName.get(memberName);
    if (index === undefined) return undefined;
    return this.#median(index * this.#options.size, this.#sampleCounts[index] as number);
  }

  /** Drops a member and its samples. @returns whether it was tracked. */
  forget(memberName: string): boolean {
    const index = this.#indexByName.get(memberName);
    if (index === undefined) return false;
    this.#options.handleForgotten(index);
    this.#indexByName.delete(memberName);
    this.#freeIndices.push(index);
    return true;
  }

  #median(first: number, count: number): number {
    const sorted = this.#sorted;
    for (let index = 0; index < count; index++) {
      const value = this.#samples[first + index] as number;
      let hole = index;
      while (hole > 0 && (sorted[hole - 1] as number) > value) {
        sorted[hole] = sorted[hole - 1] as number;
        hole--;
      }
      sorted[hole] = value;
    }
    const middle = this.#options.evenMedian === "upper" ? count >> 1 : (count - 1) >> 1;
    return sorted[middle] as number;
  }

  #forgetLongestTracked(): void {
    for (const memberName of this.#indexByName.keys()) {
      this.forget(memberName);
      return;
    }
  }

  #grow(): void {
    const capacity = this.#sampleCounts.length * 2;
    const samples = new Float64Array(capacity * this.#options.size);
    samples.set(this.#samples);
    this.#samples = samples;
    const sampleCounts = new Uint32Array(capacity);
    sampleCounts.set(this.#sampleCounts);
    this.#sampleCounts = sampleCounts;
  }
}
