/** Chooses random members without copying the table. Source: behaviour specification §5.6. */

/** Returns a random integer in [0, length). */
export function randomIndex(random: () => number, length: number): number {
  // Clamp the result, in case rounding makes `random()` return exactly 1.
  return Math.min(Math.floor(random() * length), length - 1);
}

/** Rejection sampling gives up after this many draws per table row. */
const DRAWS_PER_ROW = 3;
/**
 * `chooseRows` searches exhaustively if the table has fewer than `EXHAUSTIVE_FACTOR * count` rows.
 */
const EXHAUSTIVE_FACTOR = 3;

/**
 * Chooses up to `count` different rows for which `isEligible` returns true.
 *
 * Small tables are shuffled and searched exhaustively. Large tables use rejection sampling, which
 * usually needs only a few draws. Sampling stops after `3 * rowCount` draws, so it may return too
 * few rows when most members are dead. The counterpart in memberlist is `kRandomNodes`.
 *
 * @param rowCount - the size of the table. Rows are numbered from 0.
 */
export function chooseRows(
  random: () => number,
  rowCount: number,
  count: number,
  isEligible: (row: number) => boolean,
): number[] {
  const chosen: number[] = [];
  if (count === 0 || rowCount === 0) return chosen;
  if (rowCount < EXHAUSTIVE_FACTOR * count) {
    const rows = Array.from({ length: rowCount }, (_, row) => row);
    for (let index = 0; index < rowCount && chosen.length < count; index += 1) {
      const other = index + randomIndex(random, rowCount - index);
      const row = rows[other] ?? 0;
      rows[other] = rows[index] ?? 0;
      if (isEligible(row)) chosen.push(row);
    }
    return chosen;
  }
  for (let draw = 0; draw < DRAWS_PER_ROW * rowCount && chosen.length < count; draw += 1) {
    const row = randomIndex(random, rowCount);
    if (!chosen.includes(row) && isEligible(row)) chosen.push(row);
  }
  return chosen;
}
