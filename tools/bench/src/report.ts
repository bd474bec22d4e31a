/** Turns the results of the benchmark into the tables and lists of the pages. */
import { type Figure, type FigureName, figureNames, figures, headline } from "./figures.ts";
import { type Blocks, shown, table } from "./pages.ts";
import { rangePlot } from "./range-plot.ts";
import type { Results, Subject, Values } from "./results.ts";
import { summarize } from "./statistics.ts";

/** Two medians within this factor count as the same. */
const SAME_FACTOR = 1.1;
const REFERENCE = "HashiCorp Serf";
const PLOTTED: readonly FigureName[] = [
  "event",
  "event-of-100",
  "query",
  "tags",
  "leave",
  "killed",
];

/** How our median compares with that of HashiCorp's program. */
export interface Verdict {
  readonly kind: "better" | "same" | "worse";
  readonly text: string;
}

/** @returns the marked places of each page, by its path from the root of the repository. */
export function pagesOf(results: Results): Readonly<Record<string, Blocks>> {
  const { values } = results;
  return {
    "docs/bench/cluster.md": {
      setup: setup(results),
      summary: summary(values),
      news: comparison(values, rowsOf("news"), withRange),
      members: comparison(values, rowsOf("members"), withRange),
      cost: comparison(values, rowsOf("cost"), withRange),
      start: startTable(values),
    },
    "README.md": {
      news: newsReason(results),
      headline: headlineTable(results),
    },
  };
}

/** The picture of how soon news arrives, as SVG. */
export function newsPlot({ values }: Results): string {
  const rows = PLOTTED.flatMap((name) => {
    const { ours, reference } = values[name] ?? {};
    return ours && reference ? [{ title: figures[name].title, ours, reference }] : [];
  });
  return rangePlot(`Median and range: this project (blue), ${REFERENCE} (orange)`, rows);
}

/** @returns `undefined` if one of the two programs was not measured. */
export function verdictOf(values: Values, name: FigureName): Verdict | undefined {
  const { ours, reference } = values[name] ?? {};
  if (ours === undefined || reference === undefined) return undefined;
  const { isMoreBetter = false, limitMs = Infinity } = figures[name];
  const [mine, theirs] = [summarize(ours).median, summarize(reference).median];
  const [low, high] = [Math.min(mine, theirs), Math.max(mine, theirs)];
  if (high <= low * SAME_FACTOR) return { kind: "same", text: "about the same" };
  const kind = mine > theirs === isMoreBetter ? "better" : "worse";
  // There is no true factor beside a zero, or beside a wait that was given up.
  if (low === 0 || high >= limitMs) return { kind, text: kind };
  const factor = high / low;
  return { kind, text: `${factor.toFixed(factor < 10 ? 1 : 0)} × ${kind}` };
}

function rowsOf(section: Figure["section"]): readonly FigureName[] {
  return figureNames.filter((name) => figures[name].section === section);
}

function setup({ busyPercent, commit, date, machine, reference }: Results): string {
  return (
    `Measured on ${date} at commit ${commit}, beside ${REFERENCE} ${reference}, on ${machine}. ` +
    `Just before the run, other programs used ${busyPercent} % of the processors.`
  );
}

function summary(values: Values): string {
  const lists = { better: "Better", same: "About the same", worse: "Worse" };
  return Object.entries(lists)
    .flatMap(([kind, heading]) => {
      const names = figureNames.filter((name) => verdictOf(values, name)?.kind === kind);
      const items = names.map((name) => `- ${figures[name].title}`);
      return names.length === 0 ? [] : [`**${heading}:**`, items.join("\n")];
    })
    .join("\n\n");
}

/** The README's third reason. A test checks that the figures support it. */
function newsReason({ reference, values }: Results): string {
  const [, ours, theirs] = row(values, "event", ["ours", "reference"], median);
  return (
    "**News arrives sooner than with HashiCorp's Serf.** An event reaches 16 members on one machine " +
    `in ${ours}. With ${REFERENCE} ${reference} that takes ${theirs}. ` +
    "[All figures of speed and cost](docs/bench/cluster.md)."
  );
}

function headlineTable({ machine, reference, values }: Results): string {
  const rows = comparison(values, headline, median, `${REFERENCE} ${reference}`);
  const source = `Medians of one run of \`npm run bench:cluster\` on ${machine}.`;
  return `${rows}\n\n${source} [All figures, and how they are measured](docs/bench/cluster.md).`;
}

type Cell = (figure: Figure, values: readonly number[]) => string;

function comparison(
  values: Values,
  names: readonly FigureName[],
  cell: Cell,
  peer = REFERENCE,
): string {
  const rows = names.map((name) =>
    row(values, name, ["ours", "reference"], cell).concat(verdictOf(values, name)?.text ?? ""),
  );
  return table([["", "this project", peer, "this project is"], ...rows]);
}

function startTable(values: Values): string {
  const rows = rowsOf("start").map((name) =>
    row(values, name, ["ours", "one-file", "node", "reference"], withRange),
  );
  return table([["", "installed package", "one file", "Node alone", REFERENCE], ...rows]);
}

function row(values: Values, name: FigureName, subjects: readonly Subject[], cell: Cell): string[] {
  const cells = subjects.map((subject) => {
    const measured = values[name]?.[subject];
    return measured === undefined ? "not measured" : cell(figures[name], measured);
  });
  return [figures[name].title, ...cells];
}

function median(figure: Figure, values: readonly number[]): string {
  return `${valueText(figure, summarize(values).median)} ${figure.unit}`.trim();
}

function withRange(figure: Figure, values: readonly number[]): string {
  const { min, max } = summarize(values);
  const [low, high] = [valueText(figure, min), valueText(figure, max)];
  return low === high ? median(figure, values) : `${median(figure, values)} (${low} to ${high})`;
}

function valueText({ limitMs = Infinity }: Figure, value: number): string {
  return value >= limitMs ? `over ${shown(limitMs)}` : shown(value);
}
