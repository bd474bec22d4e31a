/**
 * Principal component analysis (PCA): projects points onto their two directions of greatest
 * variance. The directions are found by power iteration, which is sufficient because network
 * coordinates have only eight dimensions.
 */

const ROUNDS = 60;

/**
 * Projects the points onto their first two principal components, and returns `[x, y]` for each
 * point in input order.
 */
export function projectOntoPlane(
  points: readonly (readonly number[])[],
): readonly (readonly [number, number])[] {
  const dimensions = points[0]?.length ?? 0;
  if (dimensions === 0) return points.map(() => [0, 0] as const);
  const means = Array.from({ length: dimensions }, (_, axis) =>
    mean(points.map((point) => point[axis] ?? 0)),
  );
  const centred = points.map((point) => point.map((value, axis) => value - (means[axis] ?? 0)));
  const first = principalComponent(centred, dimensions);
  const rest = centred.map((point) => removeComponent(point, first));
  const second = principalComponent(rest, dimensions);
  return centred.map((point) => [dot(point, first), dot(point, second)] as const);
}

function principalComponent(
  points: readonly (readonly number[])[],
  dimensions: number,
): readonly number[] {
  // The unnormalised covariance matrix.
  const covariance = Array.from({ length: dimensions }, (_, row) =>
    Array.from({ length: dimensions }, (__, column) =>
      points.reduce((sum, point) => sum + (point[row] ?? 0) * (point[column] ?? 0), 0),
    ),
  );
  let current: readonly number[] = Array.from({ length: dimensions }, (_, axis) => 1 / (axis + 1));
  for (let round = 0; round < ROUNDS; round += 1) {
    const next = covariance.map((row) => dot(row, current));
    const length = Math.sqrt(dot(next, next));
    if (length === 0) return current;
    current = next.map((value) => value / length);
  }
  return current;
}

function removeComponent(point: readonly number[], axis: readonly number[]): readonly number[] {
  const length = dot(point, axis);
  return point.map((value, index) => value - length * (axis[index] ?? 0));
}

function dot(first: readonly number[], second: readonly number[]): number {
  return first.reduce((sum, value, index) => sum + value * (second[index] ?? 0), 0);
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
