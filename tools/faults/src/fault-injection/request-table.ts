/** Formats the failed requests of the fault-injection benchmark as a Markdown table. */
import { aligned } from "../fault-table.ts";
import type { Extras } from "./injected-faults.ts";
import type { RouteResults, RouteName } from "./load-generator.ts";

/** The result of injecting one fault into one product's site. */
export interface Outcome {
  readonly product: string;
  readonly disturbance: string;
  readonly routes: Partial<Record<RouteName, RouteResults>>;
  readonly extras: Extras;
}

const ROUTE_TITLES = [
  ["haproxy", "HAProxy"],
  ["traefik", "Traefik"],
  ["dns", "DNS"],
] as const;

/**
 * Formats the table. If a fault ran several times, the run with the most failures is shown.
 *
 * @param untimed - the titles of rows that omit the time of the last failure.
 */
export function requestTable(
  outcomes: readonly Outcome[],
  untimed: readonly string[] = [],
): readonly string[] {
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
      columns.map(({ product, route }) => {
        const [worst] = of(product)
          .flatMap(({ disturbance, routes }) =>
            disturbance === title ? (routes[route] ?? []) : [],
          )
          .toSorted((left, right) => right.failedCount - left.failedCount);
        if (worst === undefined) return "–";
        if (worst.failedCount === 0) return `0 of ${worst.sentCount}`;
        if (untimed.includes(title)) return `${worst.failedCount}`;
        return `${worst.failedCount} in ${(worst.lastFailureMs / 1_000).toFixed(1)} s`;
      }),
    ),
  );
  const reloads = products.flatMap((product) => {
    const counts = of(product).flatMap(({ extras }) => extras.reloads ?? []);
    return counts.length === 0 ? [] : `${Math.max(...counts)} (${product})`;
  });
  return [
    ...aligned([["Scenario", ...columns.map(({ title }) => title)], ...failures]),
    ...(reloads.length === 0
      ? []
      : ["", `HAProxy reloads while the service was flapping: ${reloads.join(", ")}.`]),
  ];
}

function unique(values: readonly string[]): readonly string[] {
  return [...new Set(values)];
}
