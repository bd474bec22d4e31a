/**
 * Stores the latest coordinate and RTT of each recently measured peer, so that the update rule can
 * replay them (apply them again). Each peer has only one slot, so frequently measured peers get no
 * extra weight.
 *
 * Samples are packed into typed arrays, because `refined-update-rule.ts` reads about twenty per
 * observation. The slot layout is `vector…, height, adjustment, error, rtt`.
 */
import type { Coordinate } from "./coordinate.ts";

/** Marks a member that has no stored sample. */
const NO_SLOT = -1;

/**
 * A sample expires after this many rounds. A round is as many observations as there are stored
 * samples, so peers that are measured round-robin are refreshed before they expire. Without expiry,
 * if this member moved in the network, stale samples would keep pulling its coordinate back to the
 * old position.
 */
const EXPIRY_ROUNDS = 3;

export class RecentSamples {
  /** The slots, each {@link stride} numbers long. Only the first {@link count} are in use. */
  readonly values: Float64Array;
  readonly stride: number;
  readonly #capacity: number;
  readonly #dimensionality: number;
  readonly #residuals: Float64Array;
  readonly #memberOfSlot: Int32Array;
  /**
   * When each slot was last written, measured in observations. `expire` uses this to compute a
   * sample's age.
   */
  readonly #storedAt: Float64Array;
  /** Maps a member index to its slot. */
  #slotOfMember: Int32Array = new Int32Array(16).fill(NO_SLOT);
  #count = 0;
  #observations = 0;
  #nextToReplace = 0;
  #residualSum = 0;

  constructor(capacity: number, dimensionality: number) {
    this.stride = dimensionality + 4;
    this.values = new Float64Array(capacity * this.stride);
    this.#capacity = capacity;
    this.#dimensionality = dimensionality;
    this.#residuals = new Float64Array(capacity);
    this.#memberOfSlot = new Int32Array(capacity);
    this.#storedAt = new Float64Array(capacity);
  }

  /** The number of stored samples. */
  get count(): number {
    return this.#count;
  }

  /** The sum of all residuals, in seconds. */
  get residualSumSeconds(): number {
    return this.#residualSum;
  }

  /**
   * Stores a sample, replacing the member's previous sample. If the member is new and all slots are
   * in use, another member's sample is evicted, in FIFO order.
   *
   * @param otherError - the peer's error estimate after clamping, which is stored instead of
   *   `other.error`.
   * @returns the sample's slot. The caller must then call {@link setResidual}.
   */
  hold(memberIndex: number, other: Coordinate, otherError: number, rttSeconds: number): number {
    const slot = this.#slotFor(memberIndex);
    const base = slot * this.stride;
    const dimensionality = this.#dimensionality;
    for (let index = 0; index < dimensionality; index++) {
      this.values[base + index] = other.vector[index] as number;
    }
    this.values[base + dimensionality] = other.height;
    this.values[base + dimensionality + 1] = other.adjustment;
    this.values[base + dimensionality + 2] = otherError;
    this.values[base + dimensionality + 3] = rttSeconds;
    this.#storedAt[slot] = ++this.#observations;
    return slot;
  }

  /**
   * Checks one sample, and removes it if it has expired. Successive calls cycle through the slots.
   * Call this after each {@link hold}.
   */
  expire(): void {
    const slot = this.#observations % this.#count;
    const age = this.#observations - (this.#storedAt[slot] as number);
    if (age > EXPIRY_ROUNDS * this.#count) this.forget(this.#memberOfSlot[slot] as number);
  }

  /**
   * Returns the Euclidean distance between `vector` and the sample's vector.
   *
   * The loop is unrolled four times (as in `moveFrom`), because loop overhead costs more than the
   * arithmetic. Four independent accumulators allow instruction-level parallelism.
   */
  lengthFrom(slot: number, vector: Float64Array): number {
    const values = this.values;
    const unrolledLength = vector.length & ~3;
    let at = slot * this.stride;
    let sum0 = 0;
    let sum1 = 0;
    let sum2 = 0;
    let sum3 = 0;
    for (let index = 0; index < unrolledLength; index += 4, at += 4) {
      const component0 = (vector[index] as number) - (values[at] as number);
      const component1 = (vector[index + 1] as number) - (values[at + 1] as number);
      const component2 = (vector[index + 2] as number) - (values[at + 2] as number);
      const component3 = (vector[index + 3] as number) - (values[at + 3] as number);
      sum0 += component0 * component0;
      sum1 += component1 * component1;
      sum2 += component2 * component2;
      sum3 += component3 * component3;
    }
    for (let index = unrolledLength; index < vector.length; index++, at++) {
      const component = (vector[index] as number) - (values[at] as number);
      sum0 += component * component;
    }
    return Math.sqrt(sum0 + sum1 + (sum2 + sum3));
  }

  /** Moves `vector` away from the sample's vector, by `factor` times their distance. */
  moveFrom(slot: number, vector: Float64Array, factor: number): void {
    const values = this.values;
    const unrolledLength = vector.length & ~3;
    let at = slot * this.stride;
    for (let index = 0; index < unrolledLength; index += 4, at += 4) {
      const own0 = vector[index] as number;
      const own1 = vector[index + 1] as number;
      const own2 = vector[index + 2] as number;
      const own3 = vector[index + 3] as number;
      vector[index] = own0 + factor * (own0 - (values[at] as number));
      vector[index + 1] = own1 + factor * (own1 - (values[at + 1] as number));
      vector[index + 2] = own2 + factor * (own2 - (values[at + 2] as number));
      vector[index + 3] = own3 + factor * (own3 - (values[at + 3] as number));
    }
    for (let index = unrolledLength; index < vector.length; index++, at++) {
      const own = vector[index] as number;
      vector[index] = own + factor * (own - (values[at] as number));
    }
  }

  /**
   * Sets a sample's residual in seconds: the measured RTT minus the distance without adjustments.
   */
  setResidual(slot: number, residualSeconds: number): void {
    this.#residualSum += residualSeconds - (this.#residuals[slot] as number);
    this.#residuals[slot] = residualSeconds;
  }

  /** Recomputes the running sum of the residuals, to discard accumulated rounding errors. */
  recountResiduals(): void {
    let sum = 0;
    for (let slot = 0; slot < this.#count; slot++) sum += this.#residuals[slot] as number;
    this.#residualSum = sum;
  }

  /** Removes a member's sample, if any, and fills the gap with the last slot. */
  forget(memberIndex: number): void {
    const slot = this.#slotOf(memberIndex);
    if (slot === NO_SLOT) return;
    this.#slotOfMember[memberIndex] = NO_SLOT;
    const last = --this.#count;
    this.setResidual(slot, 0);
    if (slot !== last) {
      this.values.copyWithin(slot * this.stride, last * this.stride, (last + 1) * this.stride);
      this.#residuals[slot] = this.#residuals[last] as number;
      this.#storedAt[slot] = this.#storedAt[last] as number;
      const moved = this.#memberOfSlot[last] as number;
      this.#memberOfSlot[slot] = moved;
      this.#slotOfMember[moved] = slot;
    }
    this.#residuals[last] = 0;
    if (this.#nextToReplace > last) this.#nextToReplace = 0;
    if (this.#count === 0) this.#residualSum = 0;
  }

  /** Removes all samples. */
  clear(): void {
    this.#slotOfMember.fill(NO_SLOT);
    this.#residuals.fill(0);
    this.#count = 0;
    this.#nextToReplace = 0;
    this.#residualSum = 0;
  }

  #slotOf(memberIndex: number): number {
    return memberIndex < this.#slotOfMember.length
      ? (this.#slotOfMember[memberIndex] as number)
      : NO_SLOT;
  }

  #slotFor(memberIndex: number): number {
    const existing = this.#slotOf(memberIndex);
    if (existing !== NO_SLOT) return existing;
    if (memberIndex >= this.#slotOfMember.length) this.#grow(memberIndex);
    let slot = this.#count;
    if (slot < this.#capacity) {
      this.#count++;
    } else {
      slot = this.#nextToReplace;
      this.#nextToReplace = (slot + 1) % this.#capacity;
      this.#slotOfMember[this.#memberOfSlot[slot] as number] = NO_SLOT;
      this.setResidual(slot, 0);
    }
    this.#memberOfSlot[slot] = memberIndex;
    this.#slotOfMember[memberIndex] = slot;
    return slot;
  }

  /** Grows `#slotOfMember`. Its size is bounded, as indices stay below `trackedMembersLimit`. */
  #grow(memberIndex: number): void {
    const slots = new Int32Array(Math.max(memberIndex + 1, this.#slotOfMember.length * 2));
    slots.fill(NO_SLOT);
    slots.set(this.#slotOfMember);
    this.#slotOfMember = slots;
  }
}
