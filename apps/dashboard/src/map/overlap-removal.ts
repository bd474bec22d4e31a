/**
 * Moves overlapping dots on the latency map apart. Dots overlap because the members of one data
 * centre are only a fraction of a millisecond apart.
 *
 * The algorithm is greedy: each dot snaps to the nearest free cell of a hexagonal grid, so a crowd
 * of dots becomes a disc. Older dots are placed first, so a join does not move existing members.
 */

/**
 * The order in which the hexagonal grid is searched for a free cell. Each entry is an offset from
 * the starting cell, as `[half cells across, rows down]`. The entries are sorted by distance, from
 * the starting cell itself to 60 cells away.
 */
const offsets = nearbyCells(60);

export interface Dot {
  /** The horizontal position. Both `x` and `y` are in pixels. */
  readonly x: number;
  readonly y: number;
}

/**
 * Returns non-overlapping positions for the dots, in the same order.
 *
 * @param dots - the dots' exact positions, oldest dot first. If two dots compete for a cell of the
 *   hexagonal grid, the older dot gets it.
 * @param spacing - the distance between the centres of neighbouring cells, in pixels.
 */
export function removeOverlaps(dots: readonly Dot[], spacing: number): readonly Dot[] {
  const rowHeight = (spacing * Math.sqrt(3)) / 2;
  const cellOf = ({ x, y }: Dot): readonly [number, number] => {
    const row = Math.round(y / rowHeight);
    return [Math.round(x / spacing - (row & 1) / 2), row];
  };
  /** For each cell, the number of dots whose exact position falls in that cell. */
  const countByCell = new Map<number, number>();
  for (const dot of dots) {
    const key = keyOf(...cellOf(dot));
    countByCell.set(key, (countByCell.get(key) ?? 0) + 1);
  }
  const taken = new Set<number>();
  /**
   * For each starting cell, how many entries of `offsets` have already been searched. Those cells
   * are all taken, so the next dot that starts in the same cell can skip them.
   */
  const searched = new Map<number, number>();
  return dots.map((dot) => {
    const [column, row] = cellOf(dot);
    const start = keyOf(column, row);
    for (let index = searched.get(start) ?? 0; index < offsets.length; index += 1) {
      const [dx = 0, rows = 0] = offsets[index] ?? [];
      const cellRow = row + rows;
      // Odd rows of the hexagonal grid are shifted by half a cell. `dx` is measured in half cells,
      // so that one formula works for both odd and even rows.
      const cellColumn = Math.round(column + (row & 1) / 2 + dx / 2 - (cellRow & 1) / 2);
      const key = keyOf(cellColumn, cellRow);
      if (taken.has(key)) continue;
      taken.add(key);
      searched.set(start, index + 1);
      // An isolated dot keeps its exact position.
      if (index === 0 && countByCell.get(start) === 1 && !hasNeighbour(countByCell, column, row))
        return dot;
      return { x: (cellColumn + (cellRow & 1) / 2) * spacing, y: cellRow * rowHeight };
    }
    return dot;
  });
}

function hasNeighbour(taken: ReadonlyMap<number, number>, column: number, row: number): boolean {
  for (let index = 1; index <= 6; index += 1) {
    const [dx = 0, rows = 0] = offsets[index] ?? [];
    const cellRow = row + rows;
    const cellColumn = Math.round(column + (row & 1) / 2 + dx / 2 - (cellRow & 1) / 2);
    if (taken.has(keyOf(cellColumn, cellRow))) return true;
  }
  return false;
}

function keyOf(column: number, row: number): number {
  return column * 0x20_0000 + row;
}

function nearbyCells(radius: number): readonly (readonly [number, number])[] {
  const cells: [number, number][] = [];
  for (let rows = -radius; rows <= radius; rows += 1) {
    for (let halfColumns = -2 * radius; halfColumns <= 2 * radius; halfColumns += 1) {
      if ((halfColumns & 1) !== (rows & 1)) continue;
      cells.push([halfColumns, rows]);
    }
  }
  const squared = ([halfColumns, rows]: readonly [number, number]): number =>
    (halfColumns * halfColumns) / 4 + (rows * rows * 3) / 4;
  return cells
    .filter((cell) => squared(cell) <= radius * radius)
    .toSorted((one, other) => squared(one) - squared(other));
}
