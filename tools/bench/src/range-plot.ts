/**
 * Draws an SVG plot that compares our timings with HashiCorp Serf's on a logarithmic axis. Each set
 * of samples is a line from its minimum to its maximum, with a dot at the median. The plot is
 * readable on light and dark backgrounds.
 */
import { chart, type ChartFrame } from "./chart.ts";
import { formatNumber } from "./update-docs.ts";
import { summarize } from "./statistics.ts";

/** One row of the plot: our samples and HashiCorp Serf's (`reference`), in milliseconds. */
interface PlotRow {
  readonly title: string;
  readonly ours: readonly number[];
  readonly reference: readonly number[];
}

const rowHeight = 34;
const programOffset = 8;

export function rangePlot(title: string, rows: readonly PlotRow[]): string {
  const values = rows.flatMap(({ ours, reference }) => [...ours, ...reference]);
  const positive = values.filter((value) => value > 0);
  const low = Math.floor(Math.log10(Math.min(10, ...positive)));
  const high = Math.ceil(Math.log10(Math.max(100, ...positive)));
  const frame: ChartFrame = {
    title,
    labels: rows.map((row) => row.title),
    rowHeight,
    ticks: Array.from({ length: high - low + 1 }, (_, index) => 10 ** (low + index)),
    tickText: (tick) => `${tick.toLocaleString("en-US")} ms`,
    share: (value) => (Math.log10(Math.max(value, 10 ** low)) - low) / (high - low),
  };
  return chart(frame, ({ x, y }) =>
    rows.flatMap(({ ours, reference }, index) => [
      ranged(ours, x, y(index) - programOffset, "ours"),
      ranged(reference, x, y(index) + programOffset, "reference"),
    ]),
  );
}

function ranged(
  values: readonly number[],
  x: (value: number) => number,
  y: number,
  program: "ours" | "reference",
): string {
  const { median, min, max } = summarize(values);
  const right = x(max) + 8;
  return (
    `<line class="${program}" x1="${x(min).toFixed(1)}" x2="${x(max).toFixed(1)}" y1="${y}" y2="${y}"/>` +
    `<circle class="${program}" cx="${x(median).toFixed(1)}" cy="${y}" r="4.5"/>` +
    `<text class="value" x="${right.toFixed(1)}" y="${y + 4}">${formatNumber(median)}</text>`
  );
}
