/** Vector arithmetic. The order of operations matches HashiCorp Serf for bit-identical results. */

/** An array or typed array of numbers. */
export type Vector = ArrayLike<number>;

/**
 * Points within this distance are treated as coincident. Source: coordinates specification §1, ε.
 */
export const COINCIDENCE_SECONDS = 1e-6;

/** Returns the Euclidean distance between two vectors of equal length. */
export function euclideanDistance(a: Vector, b: Vector): number {
  let sum = 0;
  for (let index = 0; index < a.length; index++) {
    const difference = component(a, index) - component(b, index);
    sum += difference * difference;
  }
  return Math.sqrt(sum);
}

/** Returns the Euclidean norm. */
export function magnitude(a: Vector): number {
  let sum = 0;
  for (let index = 0; index < a.length; index++) {
    const value = component(a, index);
    sum += value * value;
  }
  return Math.sqrt(sum);
}

/** Whether every component is a number, and neither NaN nor infinite. */
export function isFiniteVector(a: Vector): boolean {
  for (let index = 0; index < a.length; index++) if (!Number.isFinite(a[index])) return false;
  return true;
}

/**
 * Writes the unit vector that points from `b` to `a` into `direction`.
 *
 * If the points coincide, the direction is random, so that members that start at the same position
 * can move apart.
 *
 * Source: coordinates specification §5.
 *
 * @param random - uniform in `[0, 1)`; called only for coincident points.
 * @returns ‖a − b‖₂, or 0 when the points coincide.
 */
export function writeUnitVector(
  direction: Float64Array,
  a: Vector,
  b: Vector,
  random: () => number,
): number {
  for (let index = 0; index < direction.length; index++) {
    direction[index] = component(a, index) - component(b, index);
  }
  const distance = magnitude(direction);
  if (distance > COINCIDENCE_SECONDS) {
    scale(direction, 1 / distance);
    return distance;
  }
  writeRandomDirection(direction, random);
  return 0;
}

/** Writes a random unit vector by normalising components drawn uniformly from `[−0.5, 0.5)`. */
export function writeRandomDirection(direction: Float64Array, random: () => number): void {
  for (let index = 0; index < direction.length; index++) {
    direction[index] = random() - 0.5;
  }
  const length = magnitude(direction);
  if (length > COINCIDENCE_SECONDS) {
    scale(direction, 1 / length);
    return;
  }
  direction.fill(0);
  direction[0] = 1;
}

function scale(vector: Float64Array, factor: number): void {
  for (let index = 0; index < vector.length; index++) {
    vector[index] = component(vector, index) * factor;
  }
}

/** Reads a component without a bounds check. Callers guarantee that the index is in range. */
function component(vector: Vector, index: number): number {
  return vector[index] as number;
}
