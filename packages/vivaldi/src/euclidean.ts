/** Vector arithmetic, summed in the reference's order, so that results are equal to the last bit. */

/** An array or typed array of numbers. */
export type Vector = ArrayLike<number>;

/** Nearer points count as one, without a direction between them. Source: coordinates specification §1, ε. */
export const COINCIDENCE_SECONDS = 1e-6;

/** ‖a − b‖₂. Both must have the same length. */
export function euclideanDistance(a: Vector, b: Vector): number {
  let sum = 0;
  for (let index = 0; index < a.length; index++) {
    const difference = component(a, index) - component(b, index);
    sum += difference * difference;
  }
  return Math.sqrt(sum);
}

/** ‖a‖₂. */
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
 * If both points are the same, it chooses a random direction, so that members that start at the same point
 * can move apart. Only then the result is 0.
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

/** A random unit vector: components uniform in `[−0.5, 0.5)`, then normalised. */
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

/** Reads one component. All callers stay below `length`, which the type system cannot know. */
function component(vector: Vector, index: number): number {
  return vector[index] as number;
}
