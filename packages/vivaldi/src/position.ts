/** The mutable form of the local coordinate. Callers only see {@link Coordinate} snapshots. */
import type { Coordinate } from "./coordinate.ts";
import { isFiniteVector } from "./euclidean.ts";

export class Position {
  readonly vector: Float64Array;
  error = 0;
  adjustment = 0;
  height = 0;
  readonly #errorMax: number;
  readonly #heightMinSeconds: number;

  constructor(shape: {
    readonly dimensionality: number;
    readonly errorMax: number;
    readonly heightMinSeconds: number;
  }) {
    this.vector = new Float64Array(shape.dimensionality);
    this.#errorMax = shape.errorMax;
    this.#heightMinSeconds = shape.heightMinSeconds;
    this.moveToOrigin();
  }

  /** Resets to the initial coordinate (coordinates specification §2). */
  moveToOrigin(): void {
    this.vector.fill(0);
    this.error = this.#errorMax;
    this.adjustment = 0;
    this.height = this.#heightMinSeconds;
  }

  /** Copies a coordinate, which the caller must have validated. */
  moveTo(coordinate: Coordinate): void {
    this.vector.set(coordinate.vector);
    this.error = coordinate.error;
    this.adjustment = coordinate.adjustment;
    this.height = coordinate.height;
  }

  /** Whether all components are finite. */
  get isFinite(): boolean {
    const scalars = this.error + this.adjustment + this.height;
    return scalars - scalars === 0 && isFiniteVector(this.vector);
  }

  /**
   * Returns a copy with a read-only type. The copy is not frozen, because V8 boxes the numbers in a
   * frozen array, which makes observations three times slower.
   */
  snapshot(): Coordinate {
    // This loop is eight times faster than `Array.from` on a typed array.
    const vector: number[] = [];
    for (let index = 0; index < this.vector.length; index++) {
      vector.push(this.vector[index] as number);
    }
    return { vector, error: this.error, adjustment: this.adjustment, height: this.height };
  }
}
