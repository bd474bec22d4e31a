/**
 * Aligns cells in columns.
 *
 * Source: CLI specification §4.
 */
import { escapeLineBreaks } from "./sanitise.ts";

const GAP = "  ";

/**
 * Returns the width of a string in code points. As in HashiCorp Serf, a double-width character
 * counts as one column.
 */
function width(text: string): number {
  let count = 0;
  for (const _ of text) count += 1;
  return count;
}

/**
 * Formats rows as a table. Each cell is trimmed and, unless it is the last in its row, padded to
 * the column width.
 *
 * Deviation: a `|` inside a cell is printed literally, whereas HashiCorp Serf treats it as a column
 * separator (CLI specification §4). Line breaks are escaped to keep each row on one line.
 *
 * @example
 * formatColumns([["a", "x"], ["bcd", "y"]]); // => "a    x\nbcd  y"
 */
export function formatColumns(rows: readonly (readonly string[])[]): string {
  const widths: number[] = [];
  const trimmed = rows.map((row) => row.map((cell) => escapeLineBreaks(cell.trim())));
  for (const row of trimmed) {
    for (const [index, cell] of row.entries()) {
      widths[index] = Math.max(widths[index] ?? 0, width(cell));
    }
  }
  const lines = trimmed.map((row) =>
    row
      .map((cell, index) => {
        const missing = (widths[index] ?? 0) - width(cell);
        return index === row.length - 1 ? cell : cell + " ".repeat(missing);
      })
      .join(GAP),
  );
  return lines.join("\n");
}
