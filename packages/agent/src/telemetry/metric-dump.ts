/**
 * Formats one interval of metrics as HashiCorp Serf prints it on SIGUSR1.
 *
 * Source: agent specification §12.
 */
import type { MetricSeries } from "./metric-series.ts";

/** All metrics of one interval. */
export interface MetricInterval {
  readonly startMs: number;
  readonly gauges: ReadonlyMap<string, number>;
  readonly counters: ReadonlyMap<string, MetricSeries>;
  readonly samples: ReadonlyMap<string, MetricSeries>;
}

/**
 * Formats an interval with one line per metric: gauges, then counters, then samples, each sorted by
 * name.
 */
export function formatInterval(interval: MetricInterval): string {
  const time = timeText(interval.startMs);
  const lines: string[] = [];
  for (const [name, value] of [...interval.gauges].sort(byName)) {
    lines.push(`[${time}][G] '${name}': ${value.toFixed(3)}\n`);
  }
  for (const [letter, table] of [
    ["C", interval.counters],
    ["S", interval.samples],
  ] as const) {
    for (const [name, series] of [...table].sort(byName)) {
      lines.push(`[${time}][${letter}] '${name}': ${formatSeries(series)}\n`);
    }
  }
  return lines.join("");
}

/** Compares `[name, …]` pairs by name. */
export function byName(
  left: readonly [string, unknown],
  right: readonly [string, unknown],
): number {
  if (left[0] === right[0]) return 0;
  return left[0] < right[0] ? -1 : 1;
}

function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19).replace("T", " ")} +0000 UTC`;
}

function formatSeries({ count, sum, squares, min, max, lastMs }: MetricSeries): string {
  const last = `LastUpdated: ${timeText(lastMs)}`;
  // If all values are equal, omit the minimum, mean, maximum and standard deviation, as HashiCorp
  // Serf does.
  if (min === max) return `Count: ${count} Sum: ${sum.toFixed(3)} ${last}`;
  const variance = Math.max(0, (count * squares - sum * sum) / (count * (count - 1)));
  return (
    `Count: ${count} Min: ${min.toFixed(3)} Mean: ${(sum / count).toFixed(3)} ` +
    `Max: ${max.toFixed(3)} Stddev: ${Math.sqrt(variance).toFixed(3)} Sum: ${sum.toFixed(3)} ${last}`
  );
}
