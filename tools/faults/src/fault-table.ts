/**
 * Formats results as a Markdown table, with a row per fault and metric, and a column per cluster.
 */
import type { FaultFigures } from "./cluster.ts";
import type { FaultResults } from "./fault-results.ts";
import type { Fault } from "./faults.ts";

const figureTitles: readonly (readonly [keyof FaultFigures, string, number])[] = [
  ["detectMs", "failure known to all, s", 1_000],
  ["falseFailures", "false failures", 1],
  ["agreeMs", "all agree after the end, s", 1_000],
  ["lostPerThousand", "events lost, of 1,000", 1],
  ["cpuMsPerMemberMinute", "processor, ms per member-minute", 1],
  ["datagramsPerMemberMinute", "datagrams per member-minute", 1],
];

/** Returns the lines of the table. Each value is the median over all runs. */
export function faultTable(
  faults: readonly Pick<Fault, "name" | "title">[],
  { measured }: FaultResults,
): readonly string[] {
  const kinds = [...new Set(measured.map(({ cluster }) => cluster))];
  const rows = faults.flatMap(({ name, title }) => {
    const ofFault = measured.filter(({ fault }) => fault === name);
    if (ofFault.length === 0) return [];
    const figureRows = figureTitles.flatMap(([figure, label, divisor]) => {
      const values = kinds.map((kind) =>
        median(
          ofFault.flatMap(({ cluster, figures }) =>
            cluster === kind ? (figures[figure] ?? []) : [],
          ),
        ),
      );
      if (values.every((value) => value === undefined)) return [];
      return [[label, ...values.map((value) => formatValue(value, divisor))]];
    });
    return [[`**${title}**`, ...kinds.map(() => "")], ...figureRows];
  });
  return aligned([["fault", ...kinds], ...rows]);
}

function median(values: readonly number[]): number | undefined {
  const sorted = values.toSorted((left, right) => left - right);
  const middle = sorted.length / 2;
  const low = sorted[Math.ceil(middle) - 1];
  const high = sorted[Math.floor(middle)];
  return low === undefined || high === undefined ? undefined : (low + high) / 2;
}

function formatValue(value: number | undefined, divisor: number): string {
  if (value === undefined) return "–";
  const scaled = value / divisor;
  return divisor === 1 ? Math.round(scaled).toLocaleString("en") : scaled.toFixed(1);
}

/** Pads the cells of a Markdown table in the same way as the repository's formatter. */
export function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const [head = [], ...body] = rows;
  const widths = head.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const line = (row: readonly string[]): string => {
    const cells = row.map((cell, column) =>
      column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0),
    );
    return `| ${cells.join(" | ")} |`;
  };
  const rule = widths.map((width, column) =>
    column === 0 ? "-".repeat(width) : `${"-".repeat(width - 1)}:`,
  );
  return [line(head), line(rule), ...body.map(line)];
}
