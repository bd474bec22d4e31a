/**
 * Aligns cells in columns.
 *
 * Source: CLI specification §4.
 */
import { escapeLineBreaks } from "./sanitise.ts";

const GAP = "  ";

/** The width in code points. Like the reference, it does not count wide characters as two. */
function width(text: string): number {
  let count = 0;
  for (const _ of text) count += 1;
  return count;
}

/**
 * Trims all cells, and pads them to the longest cell of their column, except the last cell of a
 * row.
 *
 * Deviation: a `|` inside a cell is printed. The reference starts a new column there (CLI
 * specification §4). Line breaks inside a cell are escaped, so that each row is one line.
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
