/**
 * Draws an SVG chart frame with row labels and a horizontal axis. The palette is colour-blind safe
 * and works on light and dark backgrounds.
 */

export interface ChartFrame {
  readonly title: string;
  /** Row labels, from top to bottom. */
  readonly labels: readonly string[];
  readonly rowHeight: number;
  readonly ticks: readonly number[];
  readonly tickText: (tick: number) => string;
  /** Maps a value to its position on the horizontal axis, from 0 (left end) to 1 (right end). */
  readonly share: (value: number) => number;
}

interface Places {
  readonly x: (value: number) => number;
  /** Returns the y coordinate of a row's centre, in pixels. */
  readonly y: (row: number) => number;
}

const width = 880;
const left = 260;
const right = 60;
const top = 44;
const bottom = 34;

// An SVG image sees only the system's colour scheme, which may differ from the page's theme. The
// colours must therefore be readable on either background.
const style = `
text { font: 13px system-ui, sans-serif; fill: #6e7781; }
.title { font-weight: 600; font-size: 15px; }
.value { font-size: 12px; }
.grid { stroke: #8b949e; stroke-opacity: .3; }
line.ours, line.reference { stroke-width: 2; }
.ours { stroke: #2f81f7; fill: #2f81f7; }
.reference { stroke: #d4762c; fill: #d4762c; }
@media (prefers-color-scheme: dark) { text { fill: #adbac7; } }
`.trim();

/**
 * Returns an SVG chart with a title, row labels and an axis. `draw` supplies the SVG elements that
 * show the data.
 */
export function chart(frame: ChartFrame, draw: (places: Places) => readonly string[]): string {
  const { title, labels, rowHeight, ticks } = frame;
  const height = top + labels.length * rowHeight + bottom;
  const x = (value: number): number => left + frame.share(value) * (width - left - right);
  const y = (row: number): number => top + (row + 0.5) * rowHeight;
  const axisY = top + labels.length * rowHeight;
  const parts = [
    `<text class="title" x="12" y="24">${escapeXml(title)}</text>`,
    ...ticks.flatMap((tick) => [
      `<line class="grid" x1="${x(tick).toFixed(1)}" x2="${x(tick).toFixed(1)}" y1="${top}" y2="${axisY}"/>`,
      `<text class="value" x="${x(tick).toFixed(1)}" y="${axisY + 18}" text-anchor="middle">${escapeXml(frame.tickText(tick))}</text>`,
    ]),
    ...labels.map(
      (label, row) =>
        `<text x="${left - 14}" y="${y(row) + 4}" text-anchor="end">${escapeXml(label.replaceAll("`", ""))}</text>`,
    ),
    ...draw({ x, y }),
  ];
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${escapeXml(title)}">
<style>
${style}
</style>
${parts.filter((part) => part !== "").join("\n")}
</svg>
`;
}

function escapeXml(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}
