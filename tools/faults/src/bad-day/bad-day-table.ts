/** The figures of a bad day as two Markdown tables. */
import { aligned } from "../fault-table.ts";
import type { Extras } from "./disturbances.ts";
import type { RouteFigures, RouteName } from "./traffic.ts";

/** One disturbance of one product's site. */
export interface Outcome {
  readonly product: string;
  readonly disturbance: string;
  readonly routes: Partial<Record<RouteName, RouteFigures>>;
  readonly extras: Extras;
}

const ROUTE_TITLES = [
  ["haproxy", "HAProxy"],
  ["traefik", "Traefik"],
  ["dns", "DNS"],
] as const;

/** Of several runs, the first table has the one with most failures, and the second the range. */
export function badDayTable(outcomes: readonly Outcome[]): readonly string[] {
  const products = unique(outcomes.map(({ product }) => product));
  const of = (name: string): readonly Outcome[] =>
    outcomes.filter(({ product }) => product === name);
  const columns = products.flatMap((product) =>
    ROUTE_TITLES.filter(([route]) => of(product).some(({ routes }) => route in routes)).map(
      ([route, title]) => ({ product, route, title: `${product}, ${title}` }),
    ),
  );
  const failures = unique(outcomes.map(({ disturbance }) => disturbance)).map((title) =>
    [title].concat(
      columns.map(({ product, route }) =>
        failureCell(
          of(product).flatMap(({ disturbance, routes }) =>
            disturbance === title ? (routes[route] ?? []) : [],
          ),
        ),
      ),
    ),
  );
  const figures = unique(outcomes.flatMap(({ extras }) => Object.keys(extras))).map((title) =>
    [title].concat(
      products.map((product) =>
        rangeCell(of(product).flatMap(({ extras }) => extras[title] ?? [])),
      ),
    ),
  );
  return [
    ...aligned([
      ["failed requests, time until the last", ...columns.map(({ title }) => title)],
      ...failures,
    ]),
    ...(figures.length === 0 ? [] : ["", ...aligned([["figure", ...products], ...figures])]),
  ];
}

function failureCell(runs: readonly RouteFigures[]): string {
  const [worst] = runs.toSorted((left, right) => right.failedCount - left.failedCount);
  if (worst === undefined) return "";
  if (worst.failedCount === 0) return `0 of ${worst.sentCount}`;
  return `${worst.failedCount}, ${(worst.lastFailureMs / 1_000).toFixed(1)} s`;
}

function rangeCell(values: readonly number[]): string {
  if (values.length === 0) return "";
  const text = (value: number): string => {
    if (value === Infinity) return "never";
    return Number.isInteger(value) ? `${value}` : value.toFixed(1);
  };
  return unique([Math.min(...values), Math.max(...values)].map(text)).join(" to ");
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}
