/**
 * A per-member moving median of RTTs, which keeps a single delayed packet from moving the
 * coordinate. The filter also assigns each member a small integer, which other modules use as an
 * array index. The counterpart in HashiCorp Serf is `latencyFilter` in `coordinate/client.go`.
 *
 * Source: Ledlie, Gardner, Seltzer, Network Coordinates in the Wild, NSDI 2007;
 * coordinates specification §4 step 2.
 */

/** Which of the two middle samples is the median of an even number of samples. */
export type EvenMedian = "upper" | "lower";

interface LatencyFilterOptions {
  /** The number of samples kept per member, at least 1. A size of 1 disables filtering. */
  readonly size: number;
  /** How to pick the median of an even number of samples. HashiCorp Serf uses `upper`. */
  readonly evenMedian: EvenMedian;
  /** The maximum number of tracked members. At the limit, the oldest entry is evicted. */
  readonly trackedMembersLimit: number;
  /** Called when a member is removed, before its index is reused. */
  readonly handleForgotten: (memberIndex: number) => void;
}

/** The number of members that the sample arrays initially have room for. They double as needed. */
const INITIAL_CAPACITY = 16;

export class LatencyFilter {
  readonly #options: LatencyFilterOptions;
  readonly #indexByName = new Map<string, number>();
  readonly #freeIndices: number[] = [];
  readonly #sorted: Float64Array;
  /** All members' samples in one flat array, which uses far less memory than separate arrays. */
  #samples: Float64Array;
  #sampleCounts: Uint32Array;
  #nextIndex = 0;

  constructor(options: LatencyFilterOptions) {
    this.#options = options;
    this.#sorted = new Float64Array(options.size);
    this.#samples = new Float64Array(INITIAL_CAPACITY * options.size);
    this.#sampleCounts = new Uint32Array(INITIAL_CAPACITY);
  }

  /** The number of tracked members, at most `trackedMembersLimit`. */
  get trackedMembers(): number {
    return this.#indexByName.size;
  }

  /**
   * Returns a member's array index, allocating one if needed. The member keeps that index until it
   * is forgotten or evicted.
   */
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

  /** Adds an RTT sample for a tracked member, and returns the median of its last `size` samples. */
  observe(memberIndex: number, rttSeconds: number): number {
    const size = this.#options.size;
    const first = memberIndex * size;
    const before = this.#sampleCounts[memberIndex] ?? 0;
    // Once the window is full, the oldest sample is shifted out. The window holds only a few
    // samples, so this is faster than a ring buffer.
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

  /**
   * Drops a member and its samples.
   *
   * @returns whether it was tracked.
   */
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
