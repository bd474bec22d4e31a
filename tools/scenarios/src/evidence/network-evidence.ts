/**
 * Compares our defaults with standard gossip on every test network, and measures the benefit and
 * cost of individual options.
 */
import { table } from "@x/bench/update-docs";
import { compare, type Difference } from "../networks/comparison.ts";
import type { FigureName } from "../networks/trial-metrics.ts";
import { NETWORKS } from "../networks/networks.ts";
import type { Switches } from "../networks/trial.ts";

/** Identifies a test network by title, and a metric to read from its results. */
type NetworkMetric = readonly [title: string, figure: FigureName];

/**
 * The options whose benefit and cost are measured. Each entry has the option's name, the settings
 * that disable it, a network on which it helps, and a network on which it hurts.
 */
const OPTIONS: readonly (readonly [
  name: string,
  off: Switches,
  helps: NetworkMetric,
  hurts: NetworkMetric,
])[] = [
  [
    "eagerGossip",
    { swim: { eagerGossip: false } },
    ["bursty loss", "% events late or lost"],
    ["a proxy rewrites source addresses, 30 events/s", "datagrams/s"],
  ],
  [
    "believeRefusals",
    { swim: { believeRefusals: false } },
    ["an agent is killed on a healthy network", "s to detect"],
    ["a firewall rejects traffic for 4 s in every 8 s", "false positives"],
  ],
  [
    "repeatedPingCount",
    { swim: { repeatedPingCount: 0 } },
    ["TCP connections are refused, 20 % UDP loss", "kB/s"],
    ["three sites, 150 ms apart", "datagrams/s"],
  ],
  [
    "reaskMemberLimit",
    { reaskMemberLimit: 0 },
    ["20 % loss", "% responses lost"],
    ["queries have no handler", "datagrams/s"],
  ],
];

/** Returns two Markdown tables: the results by network and the results by option. */
export function networkEvidence(): string {
  const rows = NETWORKS.map((network) => {
    const differences = compare(network);
    const named = (verdict: Difference["verdict"]): string =>
      differences
        .filter((each) => each.verdict === verdict)
        .map(textOf)
        .join("; ");
    const worse = named("worse");
    const tradeOff = worse === "" ? "" : ` (${network.pays?.price ?? "**no listed price**"})`;
    return [network.title, named("better"), worse + tradeOff];
  });
  const optionRows = OPTIONS.map(([name, off, ...metrics]) => [
    `\`${name}\``,
    ...metrics.map(([title, figure]) => {
      const [network] = NETWORKS.filter((each) => each.title === title);
      const difference = network && compare(network, off).find((each) => each.figure === figure);
      if (difference === undefined) throw new Error(`there is no network "${title}"`);
      return `${title}: ${textOf(difference)}`;
    }),
  ]);
  const differing = rows.filter(([, better, worse]) => better !== "" || worse !== "");
  return [
    table([
      [
        "scenario",
        "defaults are better (default / baseline)",
        "defaults are worse (default / baseline)",
      ],
      ...differing,
    ]),
    `The other ${rows.length - differing.length} scenarios show no clear difference.`,
    table([["option", "helps (enabled / disabled)", "hurts (enabled / disabled)"], ...optionRows]),
  ]
    .join("\n\n")
    .replaceAll("---:", "---");
}

function textOf({ figure, other, ours }: Difference): string {
  const [a, b] = [ours, other].map((value) => Number(value.toFixed(value < 20 ? 1 : 0)));
  return `${a} / ${b} ${figure}`;
}
